import { limitKeyText, type HandlerJob, type LimitKeyFunction, type LimitKeyJob } from '../../index.js';

/**
 * Sets the key that `limitKey` returns for the job, and returns `spec`. Without one, the client supplies the key of the
 * block or the running job. Throws if the function throws or returns no valid key.
 */
export function setLimitKey(spec: HandlerJob, limitKey: LimitKeyFunction | undefined, job: LimitKeyJob): HandlerJob {
  if (!limitKey) return spec;
  try {
    const key = keyFrom(limitKey(job));
    return key === undefined ? spec : Object.assign(spec, { limitKey: key });
  } catch (cause) {
    const subject = `the job ${JSON.stringify(job.name)} of the queue ${JSON.stringify(job.queueName)}`;
    const reason = cause instanceof Error ? cause.message : String(cause);
    const source = 'The function limitKey of useSynod() or SYNOD_BULLMQ_LIMIT_KEY';
    const error = new Error(`${source} failed for ${subject}: ${reason}`, { cause });
    throw Object.assign(error, { code: 'SYNOD_LIMIT_KEY' });
  }
}

function keyFrom(value: unknown): string | undefined {
  if (value === undefined || value === null) return undefined;
  if (value instanceof Promise) {
    // The caller gets the error below, so a rejection must not end the process as well.
    value.catch(() => undefined);
    throw new TypeError("it returned a promise. Don't make it async, and put what it needs into the job's data");
  }
  return limitKeyText(value);
}
