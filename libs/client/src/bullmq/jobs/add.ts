import type { IQueueBackend, JobJson } from 'bullmq';
import type { HandlerJob } from '../../index.js';
import { refuse } from '../errors.js';
import { FIXED_FLOWS } from '../refusals.js';
import type { Scope } from '../scope.js';
import { deduplicationOf, findDeduplicated, freeDeduplicationId, type Addition } from './deduplication.js';
import { envelopeOf, type Envelope } from './envelope.js';
import { singleSpecOf } from './spec.js';

/** These keep a batch within the cluster's limits on one submission that has unique keys. */
const MAX_BATCH_JOBS = 1_000;
const MAX_BATCH_BYTES = 2 * 1024 * 1024;

/** Checks and translates a job. Nothing is sent yet, so one refused job refuses its whole bulk. */
export function additionOf(scope: Scope, envelope: Envelope): Addition {
  const { parent, deduplication, delay } = envelope.opts;
  if (parent) refuse('Adding a child to an existing job', FIXED_FLOWS);
  const spec = singleSpecOf(scope.queue, envelope);
  return deduplication ? deduplicationOf(scope, spec, deduplication, delay) : { spec };
}

/** Adds jobs in their order, with as few requests as possible. Returns Synod's ids. */
async function submitAll(scope: Scope, additions: readonly Addition[]): Promise<string[]> {
  const jobIds: string[] = [];
  let batch: HandlerJob[] = [];
  let batchBytes = 0;
  const flush = async () => {
    for (const { jobId } of await scope.client.submitBatch(batch)) jobIds.push(jobId);
    batch = [];
    batchBytes = 0;
  };
  for (const { spec, submit } of additions) {
    if (submit || batch.length === MAX_BATCH_JOBS || batchBytes > MAX_BATCH_BYTES) await flush();
    if (submit) {
      jobIds.push(await submit());
    } else {
      batch.push(spec);
      batchBytes += spec.handler.payload?.length ?? 0;
    }
  }
  await flush();
  return jobIds;
}

export function addMethods(scope: Scope) {
  const translate = (job: JobJson) => additionOf(scope, envelopeOf(job));
  return {
    async addJob(job, id) {
      const { spec, submit } = translate(job);
      const jobId = submit ? await submit() : (await scope.client.submit(spec)).jobId;
      return id || jobId;
    },

    async addJobs(entries, onJobAdded) {
      const jobIds = await submitAll(
        scope,
        entries.map(({ job }) => translate(job)),
      );
      const ids = jobIds.map((jobId, index) => entries[index]?.jobId || jobId);
      for (const [index, id] of ids.entries()) onJobAdded?.(index, id);
      return ids;
    },

    removeDeduplicationKey: (id, jobId) => freeDeduplicationId(scope, id, jobId),
    deleteDeduplicationKey: (id) => freeDeduplicationId(scope, id),

    async getDeduplicationJobId(id) {
      return (await findDeduplicated(scope, id))?.jobId ?? null;
    },
  } satisfies Partial<IQueueBackend>;
}
