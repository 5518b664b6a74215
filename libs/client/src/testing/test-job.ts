import type { WireAttemptInput, WireJobInput, WireJobSpec, WireRunInputs, WireStep } from '@synod/wire';

export type FinalState = 'JOB_STATE_SUCCEEDED' | 'JOB_STATE_CANCELLED' | 'JOB_STATE_FAILED';

/** A job that a test client stores. */
export interface TestJob {
  spec: WireJobSpec;
  /** The job's record, as a coordinator would send it. */
  readonly job: WireJobInput & { jobId: string; attempts: WireAttemptInput[] };
  readonly ended: Promise<void>;
  readonly end: () => void;
  /** Set for a step or an array task. */
  place?: ChildPlace;
  /** Set for an `onFailure` job. */
  failedJob?: TestJob;
  /** The steps or tasks of a workflow or an array that has started. */
  children?: readonly TestJob[];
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

export function hasStarted({ job, children }: TestJob): boolean {
  return job.attempts.length > 0 || children !== undefined;
}

export function hasFinished({ job }: TestJob): boolean {
  return job.finishedAtMs !== undefined;
}

/** Whether a test client runs such a job. It only stores commands and requests. */
export function isRunnable({ handler, workflow }: WireJobSpec): boolean {
  return Boolean(handler ?? workflow);
}

/** Gives each parameter its value or its default. Only a cluster checks values against their declarations. */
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
