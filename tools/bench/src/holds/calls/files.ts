import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packBundle } from '@synod/bundles';
import { VALUE_BATCH_MAX_BYTES, VALUE_BATCH_MAX_VALUES, VALUE_CHUNK_MAX_BYTES, VALUE_MAX_BYTES } from '@synod/wire';
import type { WireJobSpecInput } from '@synod/wire';
import type { Keep } from '../../peers/resources.js';
import { BareWorker } from '../bare-worker.js';
import { submit } from '../large-state.js';
import { listOf, UNSERVED } from '../specs.js';
import type { Calls, Testbed } from './context.js';

const BUNDLE = { folder: 'app', files: 500, fileBytes: 14_000 };

/** The calls that move bundles and stored values, at nearly their largest sizes. */
export const FILE_CALLS = {
  UploadBundle: async (context) => context.send('7 MB', { archive: await newArchive(context) }),

  DownloadBundle: async (context) => context.send('7 MB', { sha256: await uploadBundle(context) }),

  async DownloadAttemptBundle(context) {
    const sha256 = await uploadBundle(context);
    const holder = await assign(context, 'unpacking', {
      exec: { command: 'report', files: [{ sha256, paths: [BUNDLE.folder] }] },
    });
    await context.send('7 MB', { ...holder, sha256 });
  },

  UploadValue: ({ send }) => send('64 MiB', { sizeBytes: VALUE_MAX_BYTES }, ...newValueChunks()),

  UploadValues: ({ send }) =>
    send('256 values of 2 KiB', {
      values: listOf(VALUE_BATCH_MAX_VALUES, () => randomBytes(VALUE_BATCH_MAX_BYTES / VALUE_BATCH_MAX_VALUES)),
    }),

  async DownloadValue(context) {
    const payloadRef = await uploadValue(context);
    const jobId = await submit(context.api, { handler: { handler: UNSERVED, payloadRef } });
    await context.send('64 MiB', { jobId, sha256: payloadRef.sha256 });
  },

  async UploadAttemptValue(context) {
    const holder = await assign(context, 'uploading', { handler: { handler: 'uploading' } });
    await context.send('64 MiB', { ...holder, sizeBytes: VALUE_MAX_BYTES }, ...newValueChunks());
  },

  async DownloadAttemptValue(context) {
    const payloadRef = await uploadValue(context);
    const holder = await assign(context, 'downloading', { handler: { handler: 'downloading', payloadRef } });
    await context.send('64 MiB', { ...holder, sha256: payloadRef.sha256 });
  },

  AdoptValueStore: ({ send }) => send('the own store', {}),
} satisfies Partial<Calls>;

async function newArchive({ cluster }: Testbed): Promise<Uint8Array> {
  const directory = mkdtempSync(join(cluster.directory, 'bundle-'));
  mkdirSync(join(directory, BUNDLE.folder));
  for (let index = 0; index < BUNDLE.files; index += 1) {
    writeFileSync(join(directory, BUNDLE.folder, `file-${index}`), randomBytes(BUNDLE.fileBytes));
  }
  return (await packBundle(directory, [BUNDLE.folder])).archive;
}

async function uploadBundle(testbed: Testbed): Promise<string> {
  return (await testbed.api.call('UploadBundle', { archive: await newArchive(testbed) })).sha256;
}

function newValueChunks() {
  const data = randomBytes(VALUE_CHUNK_MAX_BYTES);
  return listOf(VALUE_MAX_BYTES / VALUE_CHUNK_MAX_BYTES, () => ({ data }));
}

function uploadValue({ api }: Testbed) {
  return api.call('UploadValue', { sizeBytes: VALUE_MAX_BYTES }, ...newValueChunks());
}

/** Has a new worker hold an attempt of the job. */
async function assign({ api, keep }: Testbed & { readonly keep: Keep }, workerId: string, spec: WireJobSpecInput) {
  const worker = keep(await BareWorker.connect(api, workerId, { runsExec: true }));
  await submit(api, { ...spec, workerLabels: { name: workerId } });
  const [attempt] = await worker.take(1);
  return { workerId, attempt };
}
