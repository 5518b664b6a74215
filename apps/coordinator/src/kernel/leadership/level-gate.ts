import type { CancelTimer, Clock, Timers } from '@synod/base';
import { RequestRefusedError } from '@synod/contracts';
import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import type { GatewayLimits, Propose, ProposeOptions } from '../commands/gateway-options.js';

export interface LevelGateModules {
  readonly view: Pick<JobsView, 'featureLevel'> & { readonly memory: Pick<JobsView['memory'], 'growthOf'> };
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  /** Proposes a command that has passed the gate. */
  readonly propose: Propose;
}

interface WaitingCommand {
  /** An estimate of the command's size. */
  readonly sizeBytes: number;
  readonly proceed: () => void;
  readonly reject: (error: RequestRefusedError) => void;
  cancelTimeout: CancelTimer;
}

/** The retry delay suggested to refused callers: about the duration of an election. */
const RETRY_AFTER_MS = 500;

/**
 * Keeps this coordinator from serving while its state is below `MIN_SERVING_LEVEL` (ADR 0004). Every log begins below
 * that level, and so does the state that an old release has left. Until the gate opens, only the command that raises
 * the level is proposed, and the others wait here in order. The level never falls, so the gate never closes again.
 */
export class LevelGate {
  /** Resolves when the gate opens. */
  readonly opened: Promise<void>;
  private resolveOpened: () => void = () => undefined;
  private readonly waiting = new Set<WaitingCommand>();
  private waitingBytes = 0;
  private state: 'closed' | 'open' | 'stopped' = 'closed';

  constructor(
    private readonly limits: Pick<GatewayLimits, 'maxPending' | 'maxPendingBytes'>,
    private readonly modules: LevelGateModules,
  ) {
    this.opened = new Promise((resolve) => {
      this.resolveOpened = resolve;
    });
  }

  get isOpen(): boolean {
    return this.state === 'open';
  }

  /** Opens the gate if the state has reached the level. Call it whenever the state has changed. */
  update(): void {
    if (this.state !== 'closed' || this.modules.view.featureLevel < MIN_SERVING_LEVEL) return;
    this.state = 'open';
    for (const command of this.waiting) {
      this.forget(command);
      command.proceed();
    }
    this.resolveOpened();
  }

  /**
   * Proposes the command once the gate is open. Rejects with `noLeader` if the command's timeout ends first, or if the
   * command is sheddable and too many others wait. The command then has had no effect.
   */
  propose(command: Command, options: ProposeOptions): Promise<CommandReply> {
    if (this.isOpen || command.type === 'setFeatureLevel') return this.modules.propose(command, options);
    if (this.state === 'stopped') return Promise.reject(new RequestRefusedError({ code: 'shuttingDown' }));
    const isFull = this.waiting.size >= this.limits.maxPending || this.waitingBytes >= this.limits.maxPendingBytes;
    if (options.sheddable && isFull) return Promise.reject(notServing());
    return this.wait(command, options);
  }

  /** Rejects the waiting commands, and keeps a closed gate closed. */
  stop(): void {
    if (this.isOpen) return;
    this.state = 'stopped';
    for (const command of this.waiting) {
      this.forget(command);
      command.reject(new RequestRefusedError({ code: 'shuttingDown' }));
    }
  }

  private wait(command: Command, options: ProposeOptions): Promise<CommandReply> {
    const { view, clock, timers, propose } = this.modules;
    const { timeoutMs } = options;
    const arrivedAtMs = clock.monotonicMs();
    return new Promise((resolve, reject) => {
      const waiting: WaitingCommand = {
        sizeBytes: view.memory.growthOf(command),
        proceed: () => {
          const waitedMs = clock.monotonicMs() - arrivedAtMs;
          const remaining = timeoutMs === undefined ? {} : { timeoutMs: Math.max(0, timeoutMs - waitedMs) };
          resolve(propose(command, { ...options, ...remaining }));
        },
        reject,
        cancelTimeout: () => undefined,
      };
      if (timeoutMs !== undefined) {
        waiting.cancelTimeout = timers.after(timeoutMs, () => {
          this.forget(waiting);
          reject(notServing());
        });
      }
      this.waiting.add(waiting);
      this.waitingBytes += waiting.sizeBytes;
    });
  }

  private forget(command: WaitingCommand): void {
    command.cancelTimeout();
    this.waiting.delete(command);
    this.waitingBytes -= command.sizeBytes;
  }
}

function notServing(): RequestRefusedError {
  return new RequestRefusedError({ code: 'noLeader', retryAfterMs: RETRY_AFTER_MS });
}

/** Says why a coordinator whose state is at `featureLevel` doesn't serve yet. Undefined if the level is no obstacle. */
export function whyLevelTooLow(featureLevel: number): string | undefined {
  if (featureLevel >= MIN_SERVING_LEVEL) return undefined;
  return `the state is at feature level ${featureLevel}, and requests wait until the leader has raised it to ${MIN_SERVING_LEVEL}`;
}
