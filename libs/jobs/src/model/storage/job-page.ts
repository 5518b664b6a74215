import type { StateRecord } from '../rows/state-record.js';
import { attemptsCharge } from './charges.js';
import { estimateSpecsBytes } from '../records/jobs/specs-bytes.js';
import { isPackable } from './job-entry.js';
import type { JobEntry } from './job-entry.js';
import type { JobHandle } from './job-handles.js';
import type { JobPack } from './job-pack.js';

/** The jobs that are stored in one checkpoint record. */
export class JobPage {
  /** Each place holds a job's object, the handle of a job that is only in `pack`, or nothing if the job has left. */
  jobs: (JobEntry | JobHandle | undefined)[] = [];
  pack: JobPack | undefined = undefined;
  /** The number of places that hold a job. */
  size = 0;
  /** True if the page has changed since the last checkpoint. */
  isChanged = false;
  /** True if a job of the page has changed since the state hash was last updated. */
  isUnsettled = false;
  /** True if the stored checkpoint contains this page. */
  isCheckpointed = false;
  /** True if the page was restored from a stored pack, and not from rows. */
  wasStoredAsPack = false;
  /** The page's record for the next checkpoint, if it was made in advance and the page has not changed since. */
  prepared: StateRecord | undefined = undefined;

  constructor(readonly number: number) {}

  /** True if the page has no empty place, and no object for a job that could be packed. */
  get isCompact(): boolean {
    return this.jobs.every((job) => typeof job === 'number' || (job !== undefined && !isPackable(job)));
  }

  get hasPackedJobs(): boolean {
    return this.jobs.some((job) => typeof job === 'number');
  }

  /** The page's jobs that are not packed. */
  get objects(): JobEntry[] {
    return this.jobs.filter((job) => typeof job === 'object');
  }

  /** Estimates the size of the page's checkpoint record. */
  get estimatedBytes(): number {
    const { objects } = this;
    const attemptsBytes = objects.reduce((sum, job) => sum + attemptsCharge(job), 0);
    return (this.pack?.length ?? 0) + estimateSpecsBytes(objects.map(({ spec }) => spec)) + attemptsBytes;
  }

  /** A workflow or array has a large row that changes often, so it gets a page of its own. */
  get holdsParent(): boolean {
    return this.jobs.some((job) => typeof job === 'object' && job.parts !== undefined);
  }
}
