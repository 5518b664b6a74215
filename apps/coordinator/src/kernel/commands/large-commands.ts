// Every replica applies a log entry in one turn of its event loop. A burst of large submissions would fill entries of
// megabytes, and on a busy host a leader that applies those falls silent for long enough to be deposed. Callers would
// time out while their commands were queued for the log, and each of their retries would be logged too. So large
// commands wait here, where small commands pass them, and where a refusal certainly has no effect.
import type { CancelTimer, Clock, Timers } from '@synod/base';
import type { RequestRefusedError } from '@synod/contracts';
import type { CommandReply } from '@synod/jobs';
import type { ProposeOptions } from './gateway-options.js';

/** A smaller command needs no turn. The gateway limits only the number of such commands. */
export const LARGE_COMMAND_BYTES = 4 * 1024;

interface Waiter {
  readonly sizeBytes: number;
  readonly sender: object | undefined;
  readonly start: () => void;
  readonly reject: (error: RequestRefusedError) => void;
  readonly cancelTimeout: CancelTimer | undefined;
}

export interface LargeCommandsModules {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Pick<Timers, 'after'>;
  /** Returns the error for a command whose turn has not come in time. */
  readonly refusal: () => RequestRefusedError;
}

/** Lets large sheddable commands into the gateway in order of arrival, while few bytes of such commands are there. */
export class LargeCommands {
  /** The total size of the commands that wait for their turn. */
  waitingBytes = 0;
  private admittedBytes = 0;
  private readonly waiting = new Set<Waiter>();
  private readonly waitingBySender = new Map<object, number>();

  constructor(
    private readonly maxAdmittedBytes: number,
    private readonly modules: LargeCommandsModules,
  ) {}

  /** A small command waits only behind an earlier command of its own sender. */
  mustWait(sizeBytes: number, { sender }: ProposeOptions): boolean {
    if (sizeBytes >= LARGE_COMMAND_BYTES) return this.admittedBytes >= this.maxAdmittedBytes;
    return sender !== undefined && this.waitingBySender.has(sender);
  }

  /**
   * Calls `propose` at the command's turn, with the rest of its timeout. The command is refused after half of its
   * timeout. If it were sent later, its caller would likely give up first, and send a copy.
   */
  wait(
    sizeBytes: number,
    options: ProposeOptions,
    propose: (options: ProposeOptions) => Promise<CommandReply>,
  ): Promise<CommandReply> {
    const { clock, timers, refusal } = this.modules;
    const { sender, timeoutMs } = options;
    const sinceMs = clock.monotonicMs();
    const optionsNow = (): ProposeOptions => {
      if (timeoutMs === undefined) return options;
      return { ...options, timeoutMs: Math.max(1, Math.ceil(sinceMs + timeoutMs - clock.monotonicMs())) };
    };
    return new Promise((resolve, reject) => {
      const start = () => resolve(propose(optionsNow()));
      const giveUp = () => {
        this.remove(waiter);
        reject(refusal());
        this.startWaiters();
      };
      const cancelTimeout = timeoutMs === undefined ? undefined : timers.after(Math.ceil(timeoutMs / 2), giveUp);
      const waiter: Waiter = { sizeBytes, sender, start, reject, cancelTimeout };
      this.waiting.add(waiter);
      this.waitingBytes += sizeBytes;
      if (sender !== undefined) this.waitingBySender.set(sender, (this.waitingBySender.get(sender) ?? 0) + 1);
    });
  }

  /** Called when a large sheddable command has entered the gateway. */
  admitted(sizeBytes: number): void {
    this.admittedBytes += sizeBytes;
  }

  /** Called when such a command was applied or dropped, which may be long after its caller has given up. */
  settled(sizeBytes: number): void {
    this.admittedBytes -= sizeBytes;
    this.startWaiters();
  }

  refuseWaiters(error: RequestRefusedError): void {
    for (const waiter of this.waiting) {
      this.remove(waiter);
      waiter.reject(error);
    }
  }

  private startWaiters(): void {
    for (const waiter of this.waiting) {
      if (waiter.sizeBytes >= LARGE_COMMAND_BYTES && this.admittedBytes >= this.maxAdmittedBytes) return;
      this.remove(waiter);
      waiter.start();
    }
  }

  private remove(waiter: Waiter): void {
    const { sizeBytes, sender, cancelTimeout } = waiter;
    cancelTimeout?.();
    this.waiting.delete(waiter);
    this.waitingBytes -= sizeBytes;
    if (sender === undefined) return;
    const count = this.waitingBySender.get(sender) ?? 0;
    if (count > 1) this.waitingBySender.set(sender, count - 1);
    else this.waitingBySender.delete(sender);
  }
}
