import type { ProposedWorker } from './commands/commands.js';
import type { JobEvent } from './commands/events.js';
import type { Journal } from './records/journals/journal.js';
import type { ChildPlace } from './records/workflows/workflow.js';
import type { JobEntry } from './storage/job-entry.js';
import type { WorkBudget } from './tables/backlog/work-budget.js';
import type { Cause, PhaseFields } from './records/jobs/phase.js';

/** The kinds of work that share the budget of a log entry. See `budgetFor`. */
export type WorkKind =
  /** Firing the timers of jobs. */
  | 'timers'
  /** Moving finished jobs to the history, because their retention has ended or memory is short. */
  | 'retention'
  /** Going through the jobs of a queue, a schedule or a restored cluster. */
  | 'sweeps'
  /** Advancing workflows and arrays. */
  | 'parents'
  /** Creating and ending their child jobs. */
  | 'children'
  /** Giving their child jobs a new priority or queue. */
  | 'changes'
  /** Cancelling the jobs that a finished job has called. */
  | 'calls'
  /** Starting runs beside other runs of their backfill. */
  | 'turns'
  /** Losing or evicting the attempts of workers. */
  | 'workers';

/** How many called jobs one log entry has created, and how many it has visited to cancel them. */
export interface CallWork {
  createdJobs: number;
  readonly creationBudget: WorkBudget;
  visitedJobs: number;
}

/** A command's request that a worker gives back its prefetched attempts. */
export interface Recall {
  /** The position of the command in its log entry. */
  readonly commandIndex: number;
  readonly workerId: string;
  /** True if the worker has yet to answer an earlier recall, which covers the same attempts. */
  readonly isRepeated: boolean;
  /**
   * The prefetched jobs that the command would have changed, and their parents. If this is set, the command was refused,
   * and the coordinator repeats it after the worker's answer.
   */
  readonly jobIds: readonly string[] | undefined;
}

/** Learns the cause of each transition. Only tests and simulations have one. See `TransitionChecker`. */
export interface TransitionObserver {
  /** Says that the job's changes from now until its next cause, or the end of the log entry, are due to `cause`. */
  note(job: PhaseFields & { readonly jobId: string }, cause: Cause): void;
}

/** Temporary state that exists while one log entry is applied. It collects the entry's events and other results. */
export interface EntryContext {
  readonly slot: number;
  /** The state machine's clock at the current command: the highest command timestamp since the last reset. */
  timeMs: number;
  readonly events: JobEvent[];
  /** The queue of the job that each event is about, at the event's index. Other events leave a hole. */
  readonly eventQueues: (string | undefined)[];
  readonly transitions?: TransitionObserver | undefined;
  /** Index of the next job that this entry creates, counted across all of its commands. */
  nextJobIndex: number;
  /**
   * How many characters of workflow step results were read while applying this log entry, to evaluate `when` and
   * `forEach`. Used to limit the work done per entry. Absent means 0.
   */
  readUnits?: number;
  /** How many workflow steps got their jobs in this log entry. Used to limit the work done per entry. Absent means 0. */
  createdSteps?: number;
  /** How many ranges of days this log entry has searched for steps that were woken. Absent means 0. */
  searchedRanges?: number;
  /** How many cancelled days and runs this log entry has compared with the waits of repairs. Absent means 0. */
  comparedCancellations?: number;
  /** The shares of this log entry's budget that it has begun to spend. */
  budgets?: Partial<Record<WorkKind, WorkBudget>>;
  /** Bounds the called jobs that this log entry creates and cancels. Absent until the first of them. */
  callWork?: CallWork;
  /** The jobs that the current command has finished, and that were called or may have called others. */
  finishedInCalls?: JobEntry[] | undefined;
  /** The unfinished jobs that have given up their calls in the current command, with the journals that list the calls. */
  abandonedCalls?: { readonly caller: JobEntry; readonly journal: Journal }[] | undefined;
  /** The jobs that may go on since the current command, and whose called jobs may be waiting for that. */
  resumedCallers?: JobEntry[] | undefined;
  /** True while a firing cancels the runs that it replaces. The turn that they give up is kept for that firing. */
  isReplacingRuns?: boolean;
  /** The workers that the leader proposed for jobs that this log entry created, by job id. Absent if there are none. */
  proposedWorkers?: Map<string, ProposedWorker>;
  /** The objects that this log entry has dropped from the cluster's own folders of the value store. */
  droppedObjects?: string[];
  /** The position of the command that is being applied. */
  commandIndex?: number;
  /** The recalls of this log entry's commands. Absent if there are none. */
  recalls?: Recall[];
  /** True once a command of this log entry has deleted a job. */
  hasDeleted?: boolean;
  /** How many kept jobs this log entry has removed, apart from the one that each job's end may displace. */
  removedJobs?: number;
  /**
   * What the current command has last worked on: a job, or a text such as `schedule nightly`. It is only reported if the
   * command throws, because a command such as `advanceTime` doesn't name what it acts on.
   */
  subject?: { readonly jobId: string } | string | undefined;
}

/**
 * Records an event about a job for the log entry being applied. For a workflow step or array task, the event also says
 * which step or task it is.
 */
export function emitJobEvent(
  entry: EntryContext,
  { part, terms }: { readonly part: ChildPlace | undefined; readonly terms: { readonly queue: string } },
  event: JobEvent,
): void {
  if (part !== undefined) event.part = part;
  emitInQueue(entry, terms.queue, event);
}

/** Records an event about a job of the given queue, so that the readers of that queue's events get it. */
export function emitInQueue(entry: EntryContext, queue: string | undefined, event: JobEvent): void {
  entry.eventQueues[entry.events.length] = queue;
  entry.events.push(event);
}
