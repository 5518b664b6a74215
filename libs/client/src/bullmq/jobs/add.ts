import type { IQueueBackend, JobJson } from 'bullmq';
import { refuse } from '../errors.js';
import { mapInParallel } from '../lists.js';
import { FIXED_FLOWS, checkNotRepeated } from '../refusals.js';
import type { Scope } from '../scope.js';
import { deduplicationOf, findDeduplicated, freeDeduplicationId } from './deduplication.js';
import { envelopeOf, type Envelope } from './envelope.js';
import { readId } from './find.js';
import { setLimitKey } from './limit-key.js';
import { withoutReadsForNewIds } from './new-ids.js';
import { singleSpecOf } from './spec.js';
import { afterEarlierAdds, answerOf, type Addition } from './submit.js';

/** These keep a batch within the cluster's limits on one submission that has unique keys. */
const MAX_BATCH_JOBS = 1_000;
const MAX_BATCH_BYTES = 2 * 1024 * 1024;

/** Checks and translates a job. Nothing is sent yet, so one refused job refuses its whole bulk. */
export function additionOf(scope: Scope, queueName: string, envelope: Envelope): Addition {
  const { name, data, opts } = envelope;
  const { parent, deduplication, delay, jobId } = opts;
  checkNotRepeated(opts);
  if (parent) refuse('Adding a child to an existing job', FIXED_FLOWS);
  const spec = setLimitKey(singleSpecOf(scope.queue, envelope), scope.limitKey, { queueName, name, data });
  const addition = { spec, jobId };
  return deduplication ? deduplicationOf(scope, addition, deduplication, delay) : addition;
}

/** Adds jobs in their order, with as few requests as possible. Returns BullMQ's ids. */
async function submitAll(scope: Scope, additions: readonly Addition[]): Promise<string[]> {
  const ids: string[] = [];
  let batch: Addition[] = [];
  let batchBytes = 0;
  const flush = async () => {
    const specs = batch.map(({ spec }) => spec);
    const results = await scope.client.submitBatch(specs);
    const answers = await mapInParallel([...results.entries()], ([index, result]) =>
      answerOf(scope, batch[index] as Addition, result),
    );
    ids.push(...answers);
    batch = [];
    batchBytes = 0;
  };
  for (const addition of additions) {
    const { spec, submit } = addition;
    if (submit || batch.length === MAX_BATCH_JOBS || batchBytes > MAX_BATCH_BYTES) await flush();
    if (submit) {
      ids.push(await submit());
    } else {
      batch.push(addition);
      batchBytes += spec.handler.payload?.length ?? 0;
    }
  }
  await flush();
  return ids;
}

/** Like {@link submitAll}, but leaves out the jobs that have an original. */
async function submitNew(scope: Scope, additions: readonly Addition[]): Promise<string[]> {
  if (!additions.some(({ findOriginal }) => findOriginal)) return submitAll(scope, additions);
  const originalIds = await mapInParallel(additions, async ({ findOriginal }) => findOriginal?.());
  const newAdditions = additions.filter((_addition, index) => originalIds[index] === undefined);
  const newIds = (await submitAll(scope, newAdditions)).values();
  return originalIds.map((id) => id ?? (newIds.next().value as string));
}

export function addMethods(scope: Scope, queueName: string) {
  const translate = (job: JobJson) => additionOf(scope, queueName, envelopeOf(scope, job));
  return {
    async addJob(job) {
      const addition = translate(job);
      if (addition.submit) return afterEarlierAdds([addition], addition.submit);
      const originalId = addition.findOriginal && (await addition.findOriginal());
      return originalId ?? answerOf(scope, addition, await scope.client.submit(addition.spec));
    },

    async addJobs(entries, onJobAdded) {
      const additions = entries.map(({ job }) => translate(job));
      const ids = await afterEarlierAdds(additions, async () =>
        submitNew(scope, await withoutReadsForNewIds(scope, additions)),
      );
      for (const [index, id] of ids.entries()) onJobAdded?.(index, id);
      return ids;
    },

    removeDeduplicationKey: (id, jobId) => freeDeduplicationId(scope, id, jobId),
    deleteDeduplicationKey: (id) => freeDeduplicationId(scope, id),

    async getDeduplicationJobId(id) {
      const holder = await findDeduplicated(scope, id);
      return holder ? readId(scope, holder) : null;
    },
  } satisfies Partial<IQueueBackend>;
}
