import type { JobEvent, JobId } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { JobModel, KnownJob } from '../jobs/job-model.js';
import type { LogChecker } from '../log-checker.js';

/** Checks how many child jobs of a workflow or an array are unfinished. */
export class ParentChecker implements LogChecker {
  /** Each parent's unfinished child jobs, by index. */
  private readonly live = new Map<JobId, Map<number, KnownJob>>();

  constructor(private readonly jobs: JobModel) {}

  learnEvent(event: JobEvent): void {
    if (event.type === 'jobFinished') {
      expectThat(!this.live.get(event.jobId)?.size, 'a parent ends after its child jobs', event.jobId);
      if (event.part !== undefined) this.live.get(event.part.parent)?.delete(event.part.index);
    }
    if (event.type !== 'jobSubmitted' || event.part === undefined) return;
    const { parent, index, step } = event.part;
    const live = this.live.get(parent) ?? new Map<number, KnownJob>();
    const detail = `${event.jobId} for ${parent}.${index}`;
    expectThat(!live.has(index), 'a step or an array task has one job at a time', detail);
    this.live.set(parent, live.set(index, this.jobs.get(event.jobId)));
    const maxRunning = step === undefined ? this.jobs.get(parent).spec?.array?.maxRunning : undefined;
    if (!maxRunning) return;
    expectThat([...live.values()].filter(holdsPlace).length <= maxRunning, 'an array keeps to its maxRunning', detail);
  }
}

/** An item that isn't running may give up its place, if it is suspended or its key has no room. */
function holdsPlace({ attempt, endedAttempts, spec }: KnownJob): boolean {
  if (attempt !== undefined) return !attempt.mayVanish;
  return endedAttempts === 0 && spec !== undefined && spec.limitKey === undefined;
}
