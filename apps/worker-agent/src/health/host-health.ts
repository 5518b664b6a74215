import { closeSync, openSync, statfsSync } from 'node:fs';
import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import type { AttemptEnding, StartOrder } from '../guard/guard-protocol.js';
import { messageOf } from '../platform/platform.js';

export interface HostHealthModules {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  /** Why nothing can be written where attempts are kept; undefined: it can. */
  readonly shortage: () => string | undefined;
  readonly hasGuard: () => boolean;
  /** Has the guard start a command that does nothing; its end comes to {@link HostHealth.tried}. Repeating it is harmless. */
  readonly tryStart: () => void;
  /** The host can't run jobs, and why, or it can again. */
  readonly onChange: (problem: string | undefined) => void;
}

const LOOK_INTERVAL_MS = 500;

/** With many short jobs not each of them looks at the disk. */
const FRESH_MS = 50;

/**
 * Whether this host can run jobs. It can't while its disk is full or it has no guard, which is looked at twice a second, and from the
 * first attempt on that it could not start, whatever it lacked: processes, memory, files. It can again when the guard has started a
 * command that does nothing, as it starts every other.
 */
export class HostHealth {
  #problem: string | undefined;
  #lookedAtMs = Number.NEGATIVE_INFINITY;
  /** A guard that died is replaced within one interval. */
  #hadGuard = true;
  #looks: CancelTimer | undefined;

  constructor(readonly modules: HostHealthModules) {}

  start(): void {
    this.#looks ??= this.modules.timers.every(LOOK_INTERVAL_MS, () => this.#look());
  }

  stop(): void {
    this.#looks?.();
    this.#looks = undefined;
  }

  /** Why it can't run jobs at this moment; undefined: it can. */
  get problem(): string | undefined {
    const nowMs = this.modules.clock.monotonicMs();
    if (this.#problem === undefined && nowMs - this.#lookedAtMs >= FRESH_MS) {
      this.#lookedAtMs = nowMs;
      const shortage = this.modules.shortage();
      if (shortage !== undefined) this.failed(shortage);
    }
    return this.#problem;
  }

  /** Something could not be started for this reason. */
  failed(problem: string): void {
    if (this.#problem === problem) return;
    const isNew = this.#problem === undefined;
    this.#problem = problem;
    if (!isNew) return;
    this.modules.log.error({ problem }, 'this host cannot run jobs: it takes no work until it can');
    this.modules.onChange(problem);
  }

  /** How the command that does nothing ended. */
  tried({ outcome, message }: Pick<AttemptEnding, 'outcome' | 'message'>): void {
    if (this.#problem === undefined) return;
    const problem = outcome === 'lost' ? message : this.modules.shortage();
    if (problem !== undefined) return this.failed(problem);
    this.#problem = undefined;
    this.modules.log.info({}, 'this host can run jobs again');
    this.modules.onChange(undefined);
  }

  #look(): void {
    const hasGuard = this.modules.hasGuard();
    if (!hasGuard && !this.#hadGuard) this.failed('its guard died, and no other could be started yet');
    this.#hadGuard = hasGuard;
    if (this.problem !== undefined && this.modules.shortage() === undefined) this.modules.tryStart();
  }
}

/** What some attempts need for their directories and small files. */
const MIN_FREE_BYTES = 2 ** 20;
const MIN_FREE_FILES = 100;

/** Whether new files can be made below this directory, without making any. */
export function shortageIn(directory: string): string | undefined {
  try {
    closeSync(openSync(directory, 'r'));
    const { bavail, bsize, files, ffree } = statfsSync(directory);
    if (bavail * bsize < MIN_FREE_BYTES) return `no space left in ${directory}`;
    // Some file systems have no fixed number of files, and say 0.
    if (files > 0 && ffree < MIN_FREE_FILES) return `no inodes left in ${directory}`;
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** To the cluster it is an attempt that never was: should it outlive its agent, the next session calls it outdated. */
export const TRIAL_KEY = 'trial.1';

export function trialOrder(workerId: string): StartOrder {
  return {
    key: TRIAL_KEY,
    jobId: 'trial',
    attempt: 1,
    fencingToken: '1',
    workerId,
    command: 'true',
    args: [],
    env: {},
    cwd: '',
    stdin: '',
    user: '',
    timeoutMs: 10_000,
    killGraceMs: 0,
    leaseMs: 0,
  };
}
