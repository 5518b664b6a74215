import type { WireAttemptInput, WireJobInput, WireJobSpec, WirePartInput, WireRunInputs, WireStep } from '@synod/wire';
import type { TestJournal } from './journals/test-journal.js';

/** The default for a retry policy that doesn't set `maxAttempts`. */
const DEFAULT_MAX_ATTEMPTS = 3;

export type FinalState = 'JOB_STATE_SUCCEEDED' | 'JOB_STATE_CANCELLED' | 'JOB_STATE_FAILED' | 'JOB_STATE_EXPIRED';

/** A job that a test client stores. */
export interface TestJob {
  spec: WireJobSpec;
  /** The job's record, as a coordinator would send it. */
  readonly job: WireJobInput & { jobId: string; attempts: WireAttemptInput[] };
  ended: Promise<void>;
  end: () => void;
  readonly journal: TestJournal;
  /** The idempotency keys of the signals that the job has accepted. */
  readonly signalKeys: Set<string>;
  /** How many attempts have failed, and how many have snoozed, since the last new journal entry or manual retry. */
  failedAttempts: number;
  snoozes: number;
  /** When the job's clean-up times out, in Unix milliseconds. Each wait that is skipped brings this time forward. */
  cleanUpDueMs?: number | undefined;
  /** How much time the waits of other jobs in its race have skipped since the job was suspended. */
  skippedMs?: number;
  /** Until when the job's clean-up waits for stopped handlers, in Unix milliseconds. Set until its first attempt. */
  awaitsHandlersUntilMs?: number | undefined;
  /** How far waits for stopped handlers have put off the job's deadlines for starting. */
  postponedMs?: number;
  /** Whether the latest attempt was started for cleaning up. */
  attemptCleansUp?: boolean;
  /** Whether the job was cancelled with `force`, which its child jobs and called jobs then are too. */
  isForced?: boolean;
  /** Whether a retry has made the job take turns with other jobs of its unique key. */
  sharesKey?: boolean;
  /** Set for a job that a handler has called. */
  caller?: TestJob;
  /** Set for a step or an array task. */
  place?: ChildPlace;
  /** Set for an `onFailure` job. */
  failedJob?: TestJob;
  /** The steps or tasks of a workflow or an array that has started. */
  children?: readonly TestJob[];
  /** What all tasks of a step receive from the earlier steps. It is built once, because it can be large. */
  sharedInput?: WirePartInput | null;
}

export interface ChildPlace {
  readonly parent: TestJob;
  readonly index: number;
  /** Set for the step of a workflow. */
  readonly step?: WireStep | undefined;
  /** Set for a task of a `forEach` step. */
  readonly item?: string | undefined;
}

/** The schedule and the time that a job runs for. */
export type Firing = Pick<WireJobInput, 'scheduleId' | 'nominalMs' | 'date'>;

export function hasStarted({ job, children, sharesKey }: TestJob): boolean {
  return job.attempts.length > 0 || children !== undefined || sharesKey === true;
}

export function hasFinished({ job }: TestJob): boolean {
  return job.finishedAtMs !== undefined;
}

export function isCleaningUp({ job }: TestJob): boolean {
  return job.cleanUp?.state === 'CLEAN_UP_STATE_RUNNING';
}

/**
 * Creates the promise that resolves when a job finishes, and the function that resolves it. A retry needs a new pair.
 */
export function pendingEnd(): Pick<TestJob, 'ended' | 'end'> {
  let end = (): void => undefined;
  const ended = new Promise<void>((resolve) => (end = resolve));
  return { ended, end };
}

export function maxTriesOf({ retry, mode }: WireJobSpec): number {
  if (!retry || mode === 'EXECUTION_MODE_AT_MOST_ONCE') return 1;
  return retry.maxAttempts || DEFAULT_MAX_ATTEMPTS;
}

/** Returns how many tries the job has, the current one included. */
export function triesLeftOf({ spec, failedAttempts }: TestJob): number {
  return Math.max(1, maxTriesOf(spec) - failedAttempts);
}

/** Whether a test client runs such a job. It only stores commands and requests. */
export function isRunnable({ handler, workflow }: WireJobSpec): boolean {
  return Boolean(handler ?? workflow);
}

/** Gives each parameter its value or its default. */
export function inputsOf({ spec, job, place, failedJob }: TestJob): WireRunInputs {
  const source = place?.parent ?? failedJob;
  if (source !== undefined) return inputsOf(source);
  const { params, paramValues } = spec;
  const values = params.flatMap(({ name, type, default: fallback }) => {
    const value = Object.hasOwn(paramValues, name) ? paramValues[name] : fallback;
    return value === undefined ? [] : [{ name, type, value }];
  });
  const inputs = { params: values, date: job.date ?? '', webhook: null, scheduleId: job.scheduleId ?? '' };
  return job.nominalMs === undefined ? inputs : { ...inputs, nominalMs: String(job.nominalMs) };
}
