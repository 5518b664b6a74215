import { assert } from '@synod/base';
import type { TransitionObserver } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../model/records/jobs/job.js';
import type { JobId, JobState } from '../model/records/jobs/job.js';
import { phaseOf } from '../model/records/jobs/phase.js';
import type { Cause, Phase, PhaseFields } from '../model/records/jobs/phase.js';
import { findTransition, findUnconditionalTransition } from './transition-table.js';
import type { TransitionRow } from './transition-table.js';

/** A change of a job's phase, with its row in the table of transitions. */
export interface Transition {
  readonly jobId: JobId;
  readonly from: Phase;
  readonly cause: Cause;
  readonly to: Phase;
  readonly row: TransitionRow;
}

export type TransitionListener = (transition: Transition) => void;

interface Step {
  readonly job: PhaseFields & { readonly jobId: JobId };
  readonly from: Phase;
  readonly cause: Cause;
  to?: Phase;
}

/**
 * Asserts that jobs change their phases only as the table of transitions allows, and that they do when a row without a
 * condition applies. A coordinator has no checker, because a missing row would stop every replica.
 */
export class TransitionChecker implements TransitionObserver {
  /** The causes that the current log entry has noted, in order. */
  private steps: Step[] = [];
  /** The last of those steps for each job. */
  private readonly openSteps = new Map<JobId, Step>();
  /** The phases in which earlier log entries have left the unfinished jobs. */
  private readonly knownPhases = new Map<JobId, Phase>();

  constructor(readonly listener?: TransitionListener) {}

  note(job: Step['job'], cause: Cause): void {
    const step = { job, from: phaseOf(job), cause };
    const previous = this.openSteps.get(job.jobId);
    if (previous === undefined) this.checkUnmoved(job.jobId, step.from);
    else previous.to = step.from;
    this.openSteps.set(job.jobId, step);
    this.steps.push(step);
  }

  /** Checks the transitions of the log entry that has just been applied, and passes them to the listener. */
  endEntry(): void {
    const { steps } = this;
    this.steps = [];
    this.openSteps.clear();
    for (const { job, from, cause, to = phaseOf(job) } of steps) {
      const { jobId } = job;
      if (FINAL_JOB_STATES.has(to as JobState)) this.knownPhases.delete(jobId);
      else this.knownPhases.set(jobId, to);
      if (to === from) {
        checkMayStay(jobId, from, cause);
        continue;
      }
      const row = findTransition(from, cause, to);
      assert(row !== undefined, 'J17 a transition is in the table', () => `${jobId}: ${from}, ${cause}, ${to}`);
      this.listener?.({ jobId, from, cause, to, row });
    }
  }

  /** Checks that no job has changed its phase since its last transition. */
  checkPhases({ jobs }: JobsState): void {
    for (const jobId of this.knownPhases.keys()) {
      const job = jobs.peek(jobId);
      this.checkUnmoved(jobId, job && phaseOf(job));
    }
  }

  private checkUnmoved(jobId: JobId, phase: Phase | undefined): void {
    const known = this.knownPhases.get(jobId) ?? phase;
    assert(phase === known, 'J17 a phase changes only with a cause', () => `${jobId}: ${known} to ${phase}`);
  }
}

function checkMayStay(jobId: JobId, phase: Phase, cause: Cause): void {
  const row = findUnconditionalTransition(phase, cause);
  assert(
    row === undefined,
    'J17 a row without a condition moves the job',
    () => `${jobId}: ${phase}, ${cause}, expected ${row?.to}`,
  );
}
