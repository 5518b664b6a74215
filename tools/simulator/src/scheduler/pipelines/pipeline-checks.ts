import { assert } from '@synod/base';
import type { JobEvent } from '@synod/jobs';
import { UsedDaysChecker } from '../../checkers/used-days/used-days-checker.js';
import type { JobProcess } from '../workers/process-table.js';
import { TurnChecker } from '../../checkers/schedules/turns.js';
import type { CountEvent, LearnedEntry } from '../workload.js';
import { FailureChecker } from './failure-checker.js';
import { PipelineRuns } from './pipeline-runs.js';
import type { Policies } from './pipelines.js';
import { PollChecker } from '../../checkers/jobs/polls.js';
import { RunWaitChecker } from './run-wait-checker.js';

/** Checks waits for runs, outdated runs, turns, polls and allowed failures against models that it builds from the log. */
export class PipelineChecks {
  readonly runs: PipelineRuns;
  readonly usedDays: UsedDaysChecker;
  private readonly turns: TurnChecker;
  private readonly waits: RunWaitChecker;
  private readonly failures: FailureChecker;
  private readonly polls: PollChecker;

  constructor(policies: Policies, count: CountEvent) {
    this.runs = new PipelineRuns(policies);
    this.usedDays = new UsedDaysChecker(count);
    const mayBeHeldBack = (jobId: string) => this.usedDays.model.mayBeHeldBack(jobId);
    this.turns = new TurnChecker((scheduleId) => policies.get(scheduleId), count, mayBeHeldBack);
    this.waits = new RunWaitChecker(this.runs, this.turns, count);
    this.failures = new FailureChecker(this.runs, count, mayBeHeldBack);
    this.polls = new PollChecker(count);
  }

  learn(entry: LearnedEntry): void {
    const { view } = entry;
    assert(view !== undefined, 'the checks of pipelines can ask a replica');
    this.usedDays.learn({ ...entry, view });
    const checkers = [this.waits, this.failures, this.polls];
    for (const checker of checkers) checker.beginEntry(entry);
    for (const event of entry.events) {
      this.runs.follow(event, entry.specOf);
      for (const checker of checkers) checker.follow(event, entry);
    }
    this.turns.learn({ ...entry, events: entry.events.filter((event) => !isSkipForLackOfRoom(event)) });
    this.waits.endEntry(entry);
  }

  processStarted(process: JobProcess): void {
    this.failures.processStarted(process);
    this.polls.processStarted(process);
  }
}

/** The operators exhaust the backlog's budget and cap queues, and a schedule then skips runs whatever its policy is. */
function isSkipForLackOfRoom(event: JobEvent): boolean {
  return event.type === 'scheduleDecided' && event.decision.reason === 'tooManyJobs';
}
