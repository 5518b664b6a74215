import { closeSync, openSync, statfsSync } from 'node:fs';
import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import { spareRoom, toDiskSpace } from '@synod/storage';
import type { AttemptEnding, StartOrder } from '../../shared/protocol/guard-protocol.js';
import { messageOf } from '../../shared/platform/platform.js';

export interface HostHealthModules {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  /** Returns a problem that shows without starting a job, such as a full disk, or undefined if there is none. */
  readonly findProblem: () => string | undefined;
  readonly hasGuard: () => boolean;
  /**
   * Asks the guard process to run a no-op command, to test whether jobs can start. The outcome is passed to {@link
   * HostHealth.tried}. Calling it again is harmless.
   */
  readonly tryStart: () => void;
  /** Called with the reason when the host becomes unable to run jobs, and with undefined when it recovers. */
  readonly onChange: (problem: string | undefined) => void;
}

const CHECK_INTERVAL_MS = 500;

/** How long the result of a disk check is reused, so that many short jobs don't each check the disk. */
const FRESH_MS = 50;

/**
 * Tracks whether this host can run jobs. Twice a second it checks that the disk has space and that the guard (the
 * process that launches jobs) is running. The host becomes unhealthy if either check fails, or if a job can't start for
 * lack of processes, memory or files. It becomes healthy again once the guard has managed to run a no-op test command.
 */
export class HostHealth {
  #problem: string | undefined;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  /**
   * True if the guard (the process that runs jobs) was alive at the previous check. The host counts as unhealthy only
   * if the guard is missing twice in a row, because a dead guard is normally restarted between two checks.
   */
  #hadGuard = true;
  #cancelChecks: CancelTimer | undefined;

  constructor(readonly modules: HostHealthModules) {}

  start(): void {
    this.#cancelChecks ??= this.modules.timers.every(CHECK_INTERVAL_MS, () => this.#check());
  }

  stop(): void {
    this.#cancelChecks?.();
    this.#cancelChecks = undefined;
  }

  /** Why the host can't run jobs right now, or undefined if it can. */
  get problem(): string | undefined {
    const nowMs = this.modules.clock.monotonicMs();
    if (this.#problem === undefined && nowMs - this.#checkedAtMs >= FRESH_MS) {
      this.#checkedAtMs = nowMs;
      const problem = this.modules.findProblem();
      if (problem !== undefined) this.failed(problem);
    }
    return this.#problem;
  }

  /** Marks the host as unable to run jobs, for the given reason. */
  failed(problem: string): void {
    if (this.#problem === problem) return;
    const isNew = this.#problem === undefined;
    this.#problem = problem;
    if (!isNew) return;
    this.modules.log.error({ problem }, 'this host cannot run jobs: it takes no work until it can');
    this.modules.onChange(problem);
  }

  /** Handles the outcome of the no-op command that tests whether this host can run jobs again. */
  tried({ outcome, message }: Pick<AttemptEnding, 'outcome' | 'message'>): void {
    if (this.#problem === undefined) return;
    const problem = outcome === 'lost' ? message : this.modules.findProblem();
    if (problem !== undefined) return this.failed(problem);
    this.#problem = undefined;
    this.modules.log.info({}, 'this host can run jobs again');
    this.modules.onChange(undefined);
  }

  #check(): void {
    const hasGuard = this.modules.hasGuard();
    if (!hasGuard && !this.#hadGuard) this.failed('its guard died, and no other could be started yet');
    this.#hadGuard = hasGuard;
    if (this.problem !== undefined && this.modules.findProblem() === undefined) this.modules.tryStart();
  }
}

/** The least space beyond the disk's reserve at which the host accepts jobs: enough for the small files of a few attempts. */
const MIN_FREE_BYTES = 2 ** 20;
const MIN_FREE_FILES = 100;

function spareRoomIn(directory: string) {
  return spareRoom(toDiskSpace(statfsSync(directory)), 'working');
}

/** Returns how much must be deleted from the disk of this directory before the host accepts jobs. */
export function lackingBytesIn(directory: string): number {
  try {
    return Math.max(0, MIN_FREE_BYTES - spareRoomIn(directory).bytes);
  } catch {
    // `shortageIn` reports a directory that can't be measured.
    return 0;
  }
}

/** Returns why no files can be created below this directory, or undefined if they can. Creates nothing itself. */
export function shortageIn(directory: string): string | undefined {
  try {
    closeSync(openSync(directory, 'r'));
    const { bytes, inodes } = spareRoomIn(directory);
    if (bytes < MIN_FREE_BYTES) return `no space left in ${directory}, apart from the reserve that Synod keeps free`;
    if (inodes < MIN_FREE_FILES) return `no inodes left in ${directory}, apart from the reserve that Synod keeps free`;
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/**
 * The attempt id of the no-op command that the agent runs to test whether this host can run jobs. If the agent dies
 * during the test, the attempt is cleaned up like any other. The restarted agent reports it to the cluster. The cluster
 * doesn't know this id, and tells the agent to drop the attempt.
 */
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
