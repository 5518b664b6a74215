import { RequestRefusedError } from '@synod/contracts';
import type { AppliedEntry, Command, CommandEnvelope, CommandReply, JobsView } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import type { CountEvent } from '../../common/counts.js';
import type { WatchedCoordinator } from '../workload.js';
import { CLEAN_UP_STEP } from './backlog.js';
import { IDLE_QUEUE } from './prefetch-users.js';
import { lessUrgentThan, recallableBefore } from './recallable.js';
import type { Recallable } from './recallable.js';
import type { StartChecker } from './start-checker.js';

/** How long an answer may wait for a worker, as the manual states it. */
const BOUNDS_MS: Partial<Record<Command['type'], number>> = {
  submitJobs: 50,
  pauseQueue: 1_000,
  setQueue: 1_000,
  resetQueue: 1_000,
  setLimit: 1_000,
  deleteLimit: 1_000,
  setLimitKey: 1_000,
  pauseLimitKey: 1_000,
  resetLimitKey: 1_000,
  setWorkerScheduling: 1_000,
  cancelJob: 1_000,
  changeJob: 1_000,
};
/** The bound of a command that has met a prefetched job that it would change or replace, unless its try ends sooner. */
const CHANGE_BOUND_MS = 5_000;
/** Covers the rounding of the coordinator's clock. */
const SLACK_MS = 0.01;

/** What a command has met when it was applied. */
interface Effect {
  readonly hasRecalled: boolean;
  /** The attempts that may not start after the command's answer. */
  readonly stopped: readonly Recallable[];
  /** The attempts without a recorded start whose jobs the command is meant to change or replace. */
  readonly changed: readonly Recallable[];
}

/** A caller's command, which the coordinator may propose several times before it answers. */
interface Call {
  readonly command: Command;
  readonly boundMs: number;
  readonly calledAtMs: number;
  /** When a change gives up waiting for its prefetched job. */
  readonly changeDueMs: number;
  readonly effects: Effect[];
  lastReply?: CommandReply;
  state: 'inLog' | 'held' | 'answered';
}

/** Watches when one coordinator process answers its callers. All times are by that process's clock. */
export class AnswerChecker {
  private readonly effects = new WeakMap<CommandReply, Effect>();
  /** Since when each worker owes the answer to a recall. */
  private readonly recalledAtMs = new Map<string, number>();

  constructor(
    private readonly coordinator: WatchedCoordinator,
    private readonly starts: StartChecker,
    private readonly event: CountEvent,
  ) {}

  /** Intercepts commands on both sides of the component that holds their answers. It passes the options on as they are. */
  watch(): void {
    const { kernel, checked } = this.coordinator;
    const { memoryCheck, propose } = kernel;
    const proposeToLog = memoryCheck.propose.bind(memoryCheck);
    const calls = new WeakMap<object, Call>();
    const watched: typeof propose = async (command, options) => {
      const ownOptions = { sheddable: false, ...options };
      const boundMs = BOUNDS_MS[command.type] ?? 0;
      const changeDueMs = this.nowMs + Math.min(CHANGE_BOUND_MS, ownOptions.timeoutMs ?? Infinity);
      const call: Call = { command, boundMs, calledAtMs: this.nowMs, changeDueMs, effects: [], state: 'inLog' };
      calls.set(ownOptions, call);
      const reply = await propose(command, ownOptions).catch((error: unknown) => {
        if (error instanceof RequestRefusedError && error.facts.code === 'recallUnanswered') {
          checked(() => this.failedUnanswered(call));
        }
        throw error;
      });
      checked(() => this.answered(call, reply));
      return reply;
    };
    Object.assign(kernel, { propose: watched });
    memoryCheck.propose = async (command, options) => {
      const call = options && calls.get(options);
      if (call?.state === 'answered') {
        checked(() => {
          throw new Violation('a command is not proposed after its answer', JSON.stringify(command));
        });
      }
      if (call !== undefined) call.state = 'inLog';
      const reply = await proposeToLog(command, options);
      if (call !== undefined) this.replied(call, reply);
      return reply;
    };
    kernel.replication.state.onApplied((applied, envelopes) => this.applied(applied, envelopes));
  }

  private get nowMs(): number {
    return this.coordinator.process.clock.monotonicMs();
  }

  private applied(applied: AppliedEntry, envelopes: readonly CommandEnvelope[]): void {
    const { view } = this.coordinator.kernel;
    const { recalls = [], replies } = applied;
    for (const { workerId, isRepeated } of recalls) {
      if (!isRepeated || !this.recalledAtMs.has(workerId)) this.recalledAtMs.set(workerId, this.nowMs);
    }
    for (const workerId of this.recalledAtMs.keys()) {
      if (!view.prefetching.isBeingRecalled(workerId)) this.recalledAtMs.delete(workerId);
    }
    for (const [index, { body }] of envelopes.entries()) {
      if (!(body.type in BOUNDS_MS)) continue;
      const reply = replies[index] as CommandReply;
      const attempts = recallableBefore(applied, view);
      this.effects.set(reply, {
        hasRecalled: recalls.some(({ commandIndex }) => commandIndex === index),
        stopped: reply.type === 'refused' ? [] : stoppedBy(body, reply, attempts, view),
        changed: attempts.filter(({ job }) => job.state === 'assigned' && isChangedBy(body, job)),
      });
    }
  }

  private replied(call: Call, reply: CommandReply): void {
    const { command } = call;
    const effect = this.effects.get(reply);
    if (effect !== undefined) call.effects.push(effect);
    call.lastReply = reply;
    const isUnrelated = 'queue' in command && command.queue === IDLE_QUEUE;
    const mayWait = effect?.hasRecalled === true && !isUnrelated;
    const waitMs = reply.type === 'refused' ? Math.max(0, call.changeDueMs - this.nowMs) : call.boundMs;
    call.state = 'held';
    const proposals = call.effects.length;
    // Unlike a comparison of times, a timer of the process allows for the process being paused.
    this.coordinator.process.after((mayWait ? waitMs : 0) + SLACK_MS, () => {
      if (call.state !== 'held' || call.effects.length > proposals) return;
      const rule = mayWait
        ? 'an answer waits for a worker only within its bound'
        : 'a recall holds up no other command';
      throw new Violation(rule, JSON.stringify(command));
    });
  }

  private answered(call: Call, reply: CommandReply): void {
    const { command, effects } = call;
    call.state = 'answered';
    const effect = effects.at(-1);
    if (effect === undefined) return;
    for (const attempt of effect.stopped) {
      const isSilent = this.recalledAtMs.has(attempt.workerId) && this.hasWaitedFor(call, attempt);
      if (isSilent) this.event('answeredAtBound');
      else this.starts.forbid(attempt, `stoppedBy ${command.type}`);
    }
    for (const { job } of effect.changed) {
      // A resent submission gets the answer of its first copy, and changes nothing.
      if (reply.type === 'jobsSubmitted' && reply.replayed) continue;
      const detail = `${command.type} of ${job.jobId} got ${JSON.stringify(reply)}`;
      throw new Violation('a change of a prefetched job is decided only after its worker’s answer', detail);
    }
    if (effects.length > 1 && reply.type !== 'refused') {
      this.event(`repeated ${command.type}`);
    }
  }

  private failedUnanswered(call: Call): void {
    const { command, changeDueMs, lastReply } = call;
    call.state = 'answered';
    if (this.nowMs + SLACK_MS < changeDueMs) {
      throw new Violation('a change waits for a silent worker as long as it may', JSON.stringify(command));
    }
    if (lastReply?.type !== 'refused') {
      throw new Violation('a change that fails for a silent worker has no effect', JSON.stringify(command));
    }
    this.event('changeFailedAtBound');
  }

  /** Whether the call's bound has passed, counted from the worker's recall if that came before the call. */
  private hasWaitedFor({ calledAtMs, boundMs }: Call, { workerId }: Recallable): boolean {
    const sinceMs = Math.min(calledAtMs, this.recalledAtMs.get(workerId) ?? Infinity);
    return this.nowMs + SLACK_MS >= sinceMs + boundMs;
  }
}

/** Returns the attempts that an accepted command affects. It affects none if its log entry has also undone it. */
function stoppedBy(command: Command, reply: CommandReply, attempts: Recallable[], view: JobsView): Recallable[] {
  switch (command.type) {
    case 'pauseQueue':
    case 'setQueue': {
      const queue = view.queue(command.queue);
      const isPaused = command.type === 'pauseQueue' && command.paused && queue?.paused;
      const isLimited = command.type === 'setQueue' && command.settings.maxRunning > 0 && queue?.settings.maxRunning;
      const limitsKeys =
        command.type === 'setQueue' && command.settings.maxRunningPerKey > 0 && queue?.settings.maxRunningPerKey;
      const ofQueue = attempts.filter(({ job }) => job.spec.queue === command.queue);
      if (isPaused || isLimited) return ofQueue;
      return limitsKeys ? ofQueue.filter(({ job }) => job.spec.limitKey !== undefined) : [];
    }
    case 'setLimitKey':
    case 'pauseLimitKey': {
      const { paused, limits } = view.limits.keys.get(command.name, command.limitKey);
      const isHeld = command.type === 'pauseLimitKey' ? paused : limits.maxRunning !== undefined;
      return isHeld ? attempts.filter(({ job }) => job.spec.limitKey === command.limitKey) : [];
    }
    case 'setWorkerScheduling': {
      const isClosed = command.scheduling !== 'active' && view.worker(command.workerId)?.scheduling !== 'active';
      return isClosed ? attempts.filter(({ workerId }) => workerId === command.workerId) : [];
    }
    case 'cancelJob':
      return attempts.filter((attempt) => isCancelledWith(command.jobId, attempt));
    case 'submitJobs':
      if (reply.type !== 'jobsSubmitted' || reply.replayed) return [];
      return reply.jobIds.flatMap((jobId) => lessUrgentThan(view.job(jobId), attempts));
    default:
      return [];
  }
}

/** A clean-up step runs although its workflow is cancelled. */
function isCancelledWith(jobId: string, { job, parents }: Recallable): boolean {
  if (job.jobId === jobId) return true;
  return job.part?.step !== CLEAN_UP_STEP && parents.some((parent) => parent.jobId === jobId);
}

function isChangedBy(command: Command, { jobId, spec }: Recallable['job']): boolean {
  if (command.type === 'changeJob') return command.jobId === jobId;
  if (command.type !== 'submitJobs') return false;
  return command.specs.some(({ onDuplicate, uniqueKey }) => onDuplicate === 'replace' && uniqueKey === spec.uniqueKey);
}
