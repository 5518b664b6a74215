import type { JobProcess } from '../workers/process-table.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import { FailureChecker } from './failure-checker.js';
import { PipelineRuns } from './pipeline-runs.js';
import type { Policies } from './pipelines.js';
import { RunWaitChecker } from './run-wait-checker.js';
import type { Models } from '../../checkers/all-checkers.js';
import type { LogChecker } from '../../checkers/log-checker.js';

/** Checks the pipelines' waits for runs and their allowed failures, with the results that their processes get. */
export class PipelineChecks implements LogChecker {
  readonly runs: PipelineRuns;
  private readonly waits: RunWaitChecker;
  private readonly failures: FailureChecker;

  constructor(policies: Policies, { turns, usedDays }: Models, count: CountEvent) {
    this.runs = new PipelineRuns(policies);
    this.waits = new RunWaitChecker(this.runs, turns, count);
    this.failures = new FailureChecker(this.runs, count, (jobId) => usedDays.model.mayBeHeldBack(jobId));
  }

  learn(entry: ObservedEntry): void {
    this.waits.beginEntry(entry);
    this.failures.beginEntry(entry);
    for (const event of entry.events) {
      this.runs.follow(event, entry.specOf);
      this.waits.follow(event, entry);
      this.failures.follow(event);
    }
    this.waits.endEntry(entry);
  }

  processStarted(process: JobProcess): void {
    this.failures.processStarted(process);
  }
}
