import type { AwaitedRun } from '../../records/awaited-run.js';
import type { JobEntry } from '../../storage/job-entry.js';
import type { JobHandles } from '../../storage/job-handles.js';
import type { JobList } from '../../storage/job-list.js';
import { JobsByWord } from './job-index.js';

/** Names the steps that wait for one day of a schedule, or without a date for any of its days. */
export function runWaitKey(scheduleId: string, date?: string): string {
  return date === undefined ? scheduleId : `${scheduleId} ${date}`;
}

/** The steps that wait for the run of a schedule, by {@link runWaitKey}. The index is derived from the jobs. */
export class RunWaits {
  private readonly steps: JobsByWord;

  constructor(handles: JobHandles) {
    this.steps = new JobsByWord(handles);
  }

  /** The number of waiting steps, for invariant checks. */
  get size(): number {
    return this.steps.count / 2;
  }

  of(key: string): JobList {
    return this.steps.of(key);
  }

  add(step: JobEntry): void {
    for (const key of keysOf(step.part?.awaited)) this.steps.add(key, step);
  }

  remove(step: JobEntry): void {
    for (const key of keysOf(step.part?.awaited)) this.steps.remove(key, step);
  }
}

function keysOf(awaited: AwaitedRun | undefined): readonly string[] {
  return awaited === undefined ? [] : [runWaitKey(awaited.scheduleId), runWaitKey(awaited.scheduleId, awaited.date)];
}
