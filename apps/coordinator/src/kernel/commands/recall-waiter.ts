import type { Clock, Timers } from '@synod/base';
import { RequestRefusedError } from '@synod/contracts';
import { isLimitCommand } from '@synod/jobs';
import type { AppliedEntry, Command, CommandReply, JobId, JobsView, Recall } from '@synod/jobs';
import type { ProposeOptions } from './gateway-options.js';

/** How long the answer to a pause or a similar command waits for a worker to answer its recall. */
export const RECALL_WAIT_MS = 1_000;
/** The same limit for a command that only adds jobs or makes them ready. */
export const SUBMISSION_RECALL_WAIT_MS = 50;
/**
 * How long a change, a replacement or a removal waits for its prefetched job. This must exceed the 4 s after which the
 * standby thread of a blocked TypeScript worker gives jobs back.
 */
export const CHANGE_RECALL_WAIT_MS = 5_000;

export interface RecallWaiterModules {
  readonly view: Pick<JobsView, 'prefetching'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Pick<Timers, 'after'>;
  readonly propose: (command: Command, options?: ProposeOptions) => Promise<CommandReply>;
}

/** A recall that its worker has not answered. */
interface OpenRecall {
  readonly sinceMs: number;
  readonly waits: Set<Wait>;
}

/** One command's wait for one worker. */
interface Wait {
  /** The jobs that the command changes. Undefined if it needs the answer for all of the worker's prefetched jobs. */
  readonly jobIds: readonly JobId[] | undefined;
  readonly onAnswer: () => void;
}

/**
 * Delays the answer to a command until the workers whose prefetched jobs it has recalled have answered, so that none of
 * those jobs starts after it (ADR 0026). A command that was refused because its job was prefetched is then repeated.
 */
export class RecallWaiter {
  private readonly openByWorker = new Map<string, OpenRecall>();
  private readonly recallsByReply = new WeakMap<CommandReply, Recall[]>();

  constructor(private readonly modules: RecallWaiterModules) {}

  /**
   * Rejects with `recallUnanswered` if the command depends on whether a prefetched job has started, and the job's worker
   * doesn't say so within `CHANGE_RECALL_WAIT_MS` or `options.timeoutMs`. The command has then had no effect.
   */
  propose(command: Command, options?: ProposeOptions): Promise<CommandReply> {
    const waitMs = waitMsOf(command);
    const reply = this.modules.propose(command, options);
    if (waitMs === 0) return reply;
    const endMs = this.modules.clock.monotonicMs() + Math.min(CHANGE_RECALL_WAIT_MS, options?.timeoutMs ?? Infinity);
    return reply.then((first) => this.settle(command, options, first, waitMs, endMs));
  }

  /** Call it for each log entry, before the replies to its commands are passed on. */
  applied({ recalls = [], replies }: Pick<AppliedEntry, 'recalls' | 'replies'>): void {
    for (const recall of recalls) {
      const { workerId, isRepeated } = recall;
      if (!isRepeated) this.close(workerId);
      if (!this.openByWorker.has(workerId)) {
        this.openByWorker.set(workerId, { sinceMs: this.modules.clock.monotonicMs(), waits: new Set() });
      }
      const reply = replies[recall.commandIndex] as CommandReply;
      this.recallsByReply.set(reply, [...(this.recallsByReply.get(reply) ?? []), recall]);
    }
    for (const [workerId, { waits }] of this.openByWorker) {
      if (!this.modules.view.prefetching.isBeingRecalled(workerId)) this.close(workerId);
      // A blocked worker gives back the jobs that wait, but can't answer for those that had finished before the block.
      else for (const { jobIds, onAnswer } of waits) if (jobIds && !this.findRecallable(jobIds)) onAnswer();
    }
  }

  private close(workerId: string): void {
    for (const { onAnswer } of this.openByWorker.get(workerId)?.waits ?? []) onAnswer();
    this.openByWorker.delete(workerId);
  }

  private findRecallable(jobIds: readonly JobId[]): JobId | undefined {
    return jobIds.find((jobId) => this.modules.view.prefetching.isRecallable(jobId));
  }

  /** Returns the reply at once if its command has recalled nothing. A change is repeated only before `changeEndMs`. */
  private settle(
    command: Command,
    options: ProposeOptions | undefined,
    reply: CommandReply,
    waitMs: number,
    changeEndMs: number,
  ): CommandReply | Promise<CommandReply> {
    const recalls = this.recallsByReply.get(reply);
    if (recalls === undefined) return reply;
    const jobIds = recalls[0]?.jobIds;
    if (jobIds === undefined) {
      // The time counts from the recall, so that a silent worker delays only the first of several commands.
      const answers = recalls.map((recall) => this.answerOf(recall, ({ sinceMs }) => sinceMs + waitMs));
      return Promise.all(answers).then(() => reply);
    }
    return Promise.all(recalls.map((recall) => this.answerOf(recall, () => changeEndMs))).then(async (answers) => {
      const { clock, propose } = this.modules;
      // After a pause of this process, the answer may come before the timer, although the caller has given up.
      if (!answers.every(Boolean) || clock.monotonicMs() >= changeEndMs) {
        const jobId = (this.findRecallable(jobIds) ?? jobIds.at(-1)) as JobId;
        throw new RequestRefusedError({ code: 'recallUnanswered', jobId });
      }
      return this.settle(command, options, await propose(command, options), waitMs, changeEndMs);
    });
  }

  /** Resolves with whether the worker has answered before the time that `endMsOf` returns. */
  private answerOf({ workerId, jobIds }: Recall, endMsOf: (open: OpenRecall) => number): Promise<boolean> {
    const { clock, timers } = this.modules;
    const open = this.openByWorker.get(workerId);
    if (open === undefined) return Promise.resolve(true);
    const leftMs = endMsOf(open) - clock.monotonicMs();
    if (leftMs <= 0) return Promise.resolve(false);
    return new Promise((resolve) => {
      const finish = (hasAnswered: boolean): void => {
        cancelTimer();
        open.waits.delete(wait);
        resolve(hasAnswered);
      };
      const wait = { jobIds, onAnswer: () => finish(true) };
      const cancelTimer = timers.after(leftMs, () => finish(false));
      open.waits.add(wait);
    });
  }
}

/** The commands of the leader and of workers don't wait. A worker's session would otherwise hold up its own answer. */
function waitMsOf(command: Command): number {
  if (isLimitCommand(command)) return RECALL_WAIT_MS;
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
