import { invalid, required } from '../convert/checks.js';
import { snapshotOf } from '../submit/job-options.js';
import type { JobSpec } from '../types.js';
import { runChain } from './chain.js';
import { OptionalLabels } from './optional-labels.js';

/** One call of `submit`, `run`, `submitMany` or `submitBatch`, on a client or a {@link Submitter}. */
export interface Submission {
  /** Copies of the caller's jobs. Replace any of them before you call `next`, but keep their number. */
  jobs: JobSpec[];
  /** The key that the caller gave, if any. */
  readonly idempotencyKey: string | undefined;
  /**
   * Adds labels to each job and its `onFailure` job. Steps inherit them from their workflow. A job's own label wins. A
   * label that would make the cluster refuse the submission is left out, with a warning.
   */
  readonly addOptionalLabels: (labels: Readonly<Record<string, string | undefined>>) => void;
}

/**
 * A function that runs around each submission, once however often the request is resent. It calls `next` once, which
 * submits the jobs and resolves with their ids, and returns those ids. It can throw to refuse the submission.
 */
export type SubmitMiddleware = (
  submission: Submission,
  next: () => Promise<readonly string[]>,
) => PromiseLike<readonly string[]>;

/** @internal */
export interface Sending<Answer> {
  readonly specs: readonly JobSpec[];
  readonly idempotencyKey?: string | undefined;
  readonly send: (specs: readonly JobSpec[]) => Promise<Answer>;
  readonly jobIdsOf: (answer: Answer) => readonly string[];
}

/** @internal Sends jobs inside the middleware. Resolves with what `send` gave, whatever the middleware returns. */
export async function submitWithMiddleware<Answer>(
  middleware: readonly SubmitMiddleware[],
  { specs, idempotencyKey, send, jobIdsOf }: Sending<Answer>,
): Promise<Answer> {
  const optionalLabels = new OptionalLabels();
  const submission: Submission = {
    jobs: required(specs, 'specs').map((spec) => snapshotOf(required(spec, 'spec'))),
    idempotencyKey: idempotencyKey ?? undefined,
    addOptionalLabels: (labels) => {
      submission.jobs = optionalLabels.addTo(submission.jobs, labels);
    },
  };
  const { length } = specs;
  const sent: { answer?: Promise<Answer> } = {};

  async function sendJobs(): Promise<Answer> {
    if (submission.jobs.length === length) return optionalLabels.send(submission.jobs, send);
    throw invalid('submitMiddleware', 'must not add or remove jobs, because the caller expects an id for each');
  }

  await runChain({
    option: 'submitMiddleware',
    middleware,
    argument: submission,
    maySkipWork: false,
    work: () => {
      sent.answer = sendJobs();
      return sent.answer.then(jobIdsOf);
    },
  });
  if (sent.answer !== undefined) return sent.answer;
  throw invalid('submitMiddleware', 'has dropped the error of another middleware, and no job was submitted');
}
