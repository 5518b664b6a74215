import type { Clock, Timers } from '@synod/base';
import type { AppliedEntry, Command, CommandReply, JobsView, Recall } from '@synod/jobs';
import type { ProposeOptions } from './gateway-options.js';

/** How long the answer to a pause, a change or a similar command waits for a worker to answer its recall. */
export const RECALL_WAIT_MS = 1_000;
/** The same limit for a command that only adds jobs or makes them ready. */
export const SUBMISSION_RECALL_WAIT_MS = 50;

export interface RecallWaiterModules {
  readonly view: Pick<JobsView, 'prefetching'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Pick<Timers, 'after'>;
  readonly propose: (command: Command, options?: ProposeOptions) => Promise<CommandReply>;
}

/** A recall that its worker has not answered. */
interface OpenRecall {
  readonly sinceMs: number;
  /** Called when the worker has answered. */
  readonly listeners: Set<() => void>;
}

/**
 * Delays the answer to a command until the workers whose prefetched jobs it has recalled have answered, so that none of
 * those jobs starts after it (ADR 0026). A command that was refused because its job was prefetched is then repeated.
 */
export class RecallWaiter {
  private readonly openByWorker = new Map<string, OpenRecall>();
  private readonly recallsByReply = new WeakMap<CommandReply, Recall[]>();

  constructor(private readonly modules: RecallWaiterModules) {}

  propose(command: Command, options?: ProposeOptions): Promise<CommandReply> {
    const waitMs = waitMsOf(command);
    const reply = this.modules.propose(command, options);
    return waitMs === 0 ? reply : reply.then((first) => this.settle(command, options, first, waitMs));
  }

  /** Call it for each log entry, before the replies to its commands are passed on. */
  applied({ recalls = [], replies }: Pick<AppliedEntry, 'recalls' | 'replies'>): void {
    for (const recall of recalls) {
      const { workerId, isRepeated } = recall;
      if (!isRepeated) this.close(workerId);
      if (!this.openByWorker.has(workerId)) {
        this.openByWorker.set(workerId, { sinceMs: this.modules.clock.monotonicMs(), listeners: new Set() });
      }
      const reply = replies[recall.commandIndex] as CommandReply;
      this.recallsByReply.set(reply, [...(this.recallsByReply.get(reply) ?? []), recall]);
    }
    for (const workerId of this.openByWorker.keys()) {
      if (!this.modules.view.prefetching.isBeingRecalled(workerId)) this.close(workerId);
    }
  }

  private close(workerId: string): void {
    for (const listener of this.openByWorker.get(workerId)?.listeners ?? []) listener();
    this.openByWorker.delete(workerId);
  }

  /** Returns the reply at once if its command has recalled nothing. Otherwise all waits together have one bound. */
  private settle(
    command: Command,
    options: ProposeOptions | undefined,
    reply: CommandReply,
    waitMs: number,
    endMs?: number,
  ): CommandReply | Promise<CommandReply> {
    const recalls = this.recallsByReply.get(reply);
    if (recalls === undefined) return reply;
    const { clock, propose } = this.modules;
    const isChange = recalls.some(({ jobIds }) => jobIds !== undefined);
    // A submission that replaces a prefetched job waits as long as any change, because its payload may be dropped otherwise.
    const boundMs = isChange ? RECALL_WAIT_MS : waitMs;
    const lastMs = endMs ?? clock.monotonicMs() + boundMs;
    return Promise.all(recalls.map(({ workerId }) => this.answerOf(workerId, boundMs, lastMs))).then(
      async (answers) => {
        if (!isChange) return reply;
        const repeated = answers.every(Boolean) ? command : afterSilence(command);
        return repeated ? this.settle(repeated, options, await propose(repeated, options), boundMs, lastMs) : reply;
      },
    );
  }

  /** Resolves with whether the worker has answered in time. `waitMs` counts from the recall, not from this call. */
  private answerOf(workerId: string, waitMs: number, endMs: number): Promise<boolean> {
    const { clock, timers } = this.modules;
    const open = this.openByWorker.get(workerId);
    const nowMs = clock.monotonicMs();
    if (open === undefined) return Promise.resolve(nowMs < endMs);
    const leftMs = Math.min(open.sinceMs + waitMs, endMs) - nowMs;
    if (leftMs <= 0) return Promise.resolve(false);
    return new Promise((resolve) => {
      const onAnswer = (): void => {
        cancelTimer();
        resolve(true);
      };
      const cancelTimer = timers.after(leftMs, () => {
        open.listeners.delete(onAnswer);
        resolve(false);
      });
      open.listeners.add(onAnswer);
    });
  }
}

/** Without its worker's answer, a job counts as started. A submission then goes on, and any other change stays refused. */
function afterSilence(command: Command): Command | undefined {
  return command.type === 'submitJobs' ? { ...command, skipsRecall: true } : undefined;
}

/** The commands of the leader and of workers don't wait. A worker's session would otherwise hold up its own answer. */
function waitMsOf(command: Command): number {
  switch (command.type) {
    case 'submitJobs':
    case 'retryJob':
    case 'redriveQueue':
    case 'sendMessage':
    case 'signalJob':
    case 'signalHandler':
    case 'triggerSchedule':
    case 'backfillSchedule':
    case 'deliverWebhook':
      return SUBMISSION_RECALL_WAIT_MS;
    case 'cancelJob':
    case 'changeJob':
    case 'pauseQueue':
    case 'setQueue':
    case 'resetQueue':
    case 'deleteSchedule':
    case 'fenceWrite':
      return RECALL_WAIT_MS;
    case 'setWorkerScheduling':
      return command.incarnation === undefined ? RECALL_WAIT_MS : 0;
    default:
      return 0;
  }
}
