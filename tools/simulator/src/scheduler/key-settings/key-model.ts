import { NO_QUEUE_SETTINGS } from '@synod/jobs';
import type { Command, JobEvent, KeyLimits, RateLimit } from '@synod/jobs';

/** What a key may do: its own limits or else the queue's, and its pauses. */
export interface KeyRules {
  readonly maxRunning: number;
  readonly rate: RateLimit | undefined;
  readonly isPausedManually: boolean;
  /** The end of the timed pause, which may be in the past. */
  readonly pausedUntilMs: number;
}

/** One limit key of a queue, as the log's commands and events describe it. */
export class KeyModel {
  readonly ready = new Set<string>();
  readonly running = new Set<string>();
  private queueSettings = NO_QUEUE_SETTINGS;
  private ownLimits: KeyLimits = {};
  private isPausedManually = false;
  private pausedUntilMs = 0;

  constructor(readonly limitKey: string) {}

  get rules(): KeyRules {
    return {
      maxRunning: this.ownLimits.maxRunning ?? (this.queueSettings.maxRunningPerKey || Infinity),
      rate: this.ownLimits.rate ?? this.queueSettings.ratePerKey,
      isPausedManually: this.isPausedManually,
      pausedUntilMs: this.pausedUntilMs,
    };
  }

  /** Follows an accepted command for the key's queue. */
  apply(command: Command, timeMs: number): void {
    if ('limitKey' in command && command.limitKey !== this.limitKey) return;
    switch (command.type) {
      case 'setQueue':
        this.queueSettings = command.settings;
        return;
      case 'setQueueKey':
        this.ownLimits = command.limits;
        return;
      case 'pauseQueueKey':
        return command.paused ? this.pause(command.forMs, timeMs) : this.resume();
      case 'resetQueueKey':
        this.ownLimits = {};
        return this.resume();
      default:
        return;
    }
  }

  /** Follows an event of one of the key's jobs. These jobs have no delay and no back-off. */
  follow({ type, jobId }: Extract<JobEvent, { jobId: string }>): void {
    if (type === 'attemptAssigned') {
      this.ready.delete(jobId);
      this.running.add(jobId);
    } else if (type === 'jobSubmitted' || type === 'jobReady' || type === 'jobRetried') {
      this.running.delete(jobId);
      this.ready.add(jobId);
    } else if (type === 'attemptFinished' || type === 'jobFinished') {
      this.running.delete(jobId);
      this.ready.delete(jobId);
    }
  }

  private pause(forMs: number | undefined, timeMs: number): void {
    if (forMs === undefined) this.isPausedManually = true;
    else this.pausedUntilMs = forMs === 0 ? 0 : Math.max(this.pausedUntilMs, timeMs + forMs);
  }

  private resume(): void {
    this.isPausedManually = false;
    this.pausedUntilMs = 0;
  }
}
