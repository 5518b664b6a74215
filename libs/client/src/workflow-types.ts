import type { JobSpec, PlacementPolicy } from './types.js';

/** How a step must have ended. A skipped one counts as `succeeded`, a cancelled one as `failed`. */
export type NeededEnd = 'succeeded' | 'failed' | 'finished';

export interface StepSpec {
  readonly name: string;
  /** No workflow, and without `onFailure`. */
  readonly job: JobSpec;
  readonly needs?: Readonly<Record<string, NeededEnd>>;
  /** One comparison, such as `extract.rows > 0`: the step is skipped unless it holds. */
  readonly when?: string;
  /** A list in a result, such as `extract.files`: the job runs once for each item. */
  readonly forEach?: string;
  /** The same with a list that is known. */
  readonly items?: readonly string[];
}

/** Up to 10,000 jobs that wait for each other. `workflow()` builds one with types. */
export interface WorkflowTaskSpec {
  readonly steps: readonly StepSpec[];
}

export interface ArraySpec {
  /** Up to 1,000,000; left out with `forEach` and `broadcast`. */
  readonly size?: number;
  /** Indexes that are under way at once; default: no limit. */
  readonly maxRunning?: number;
  /** When this many have failed, the rest is cancelled; default: never. */
  readonly maxFailed?: number;
}

/** `cpu` in processors, `memory` in bytes, `gpu` and any other name in pieces. */
export type Resources = Readonly<Record<string, number>>;

/** `waiting`: its turn has not come. `ready`: it waits for a worker, its delay or its next try. */
export type PartState = 'waiting' | 'ready' | 'running' | 'succeeded' | 'failed' | 'cancelled' | 'skipped';

export interface StepStatus {
  readonly name: string;
  readonly state: PartState | 'unknown';
  readonly needs: Readonly<Record<string, string>>;
  /** The longest chain of needs before it. */
  readonly stage: number;
  /** Empty unless it became a job. */
  readonly jobId: string;
  /** Why it didn't succeed. */
  readonly reason: string;
}

/** How many parts a job has, and how many are in each state. */
export interface Parts extends Readonly<Record<PartState, number>> {
  readonly size: number;
  /** Why the whole has failed. */
  readonly failure: string;
  /** Of an array, such as `3,17-19`: the first 100 ranges. */
  readonly failedIndexes: string;
  /** Of a workflow; empty in a summary. */
  readonly steps: readonly StepStatus[];
}

/** Which online workers could hold a job. */
export interface WorkerSearch {
  readonly online: number;
  readonly fitting: number;
  /** Attempts of it that they have room for now. */
  readonly room: number;
  /** Each need that some don't meet, with their number and the first five. */
  readonly rejections: readonly {
    readonly need: string;
    readonly workers: number;
    readonly workerIds: readonly string[];
  }[];
}

/** What the planner saw when it placed a job. */
export interface WorkerChoice {
  readonly policy: PlacementPolicy | 'unknown';
  /** Workers that fitted and had room. */
  readonly candidates: number;
  /** The chosen one, then up to three others: how loaded each would be with the job. */
  readonly scores: readonly { readonly workerId: string; readonly loadPercent: number }[];
}

/** What would become of a job or a step if it were submitted now, alone. */
export interface PlannedJob {
  /** Its place among the specs. */
  readonly index: number;
  /** Empty unless it is a step. */
  readonly step: string;
  /** Undefined when a result decides how often it runs. */
  readonly runs: number | undefined;
  /** `starts`, `waits` or `refused`. */
  readonly outcome: string;
  readonly message: string;
  readonly workers: WorkerSearch | undefined;
}
