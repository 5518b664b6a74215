import type { Logger, Timers } from '@synod/base';
import type { MemoryGroup } from '@synod/observability';
import type { GuardedWork } from '../execution/guarded-work.js';
import { messageOf } from '../../shared/platform/platform.js';

/** A running command, and the memory that its processes use. */
export interface CommandMemory {
  readonly attempt: Pick<GuardedWork, 'order' | 'stop' | 'untilEnded'>;
  readonly usedBytes: number;
}

export interface MemoryMonitorModules {
  readonly group: MemoryGroup;
  /** Measures the running commands. This is slow, and may throw. */
  readonly measure: () => readonly CommandMemory[];
  readonly timers: Timers;
  readonly log: Logger;
}

const MIB = 2 ** 20;
/** The next check comes before commands that allocate this fast could reach the threshold. */
const FASTEST_GROWTH_BYTES_PER_MS = 4 * MIB;
const MIN_DELAY_MS = 10;
const MAX_DELAY_MS = 500;
/** The pause after the commands were measured and none was killed, because measuring is slow. */
const PAUSE_MS = 100;
/**
 * If all commands together use less than this share of the limit, something else fills the memory, such as files in a
 * tmpfs. Killing commands would then fail every job without freeing anything.
 */
const MIN_COMMANDS_SHARE = 0.1;

/**
 * Kills one command shortly before the agent's control group runs out of memory. Kubernetes has the kernel kill all
 * processes of a container that reaches its limit. Every attempt would be lost, and the job that caused it would go on
 * to do the same on other workers.
 */
export class MemoryMonitor {
  constructor(
    private readonly maxPercent: number,
    private readonly modules: MemoryMonitorModules,
  ) {}

  /** Monitors the memory for as long as this process runs. */
  start(): void {
    this.#check();
  }

  #check(): void {
    const { group, log } = this.modules;
    const limitBytes = group.limitBytes();
    const roomBytes = (limitBytes * this.maxPercent) / 100 - group.usedBytes();
    if (roomBytes > 0) {
      this.#checkAfter(Math.min(MAX_DELAY_MS, Math.max(MIN_DELAY_MS, roomBytes / FASTEST_GROWTH_BYTES_PER_MS)));
      return;
    }
    this.#killLargest(limitBytes).then(
      // Other commands may have kept growing while the killed one was ending.
      (hasKilled) => this.#checkAfter(hasKilled ? MIN_DELAY_MS : PAUSE_MS),
      (error: unknown) => {
        log.warn({ error: messageOf(error) }, 'the memory of the commands could not be read');
        this.#checkAfter(PAUSE_MS);
      },
    );
  }

  #checkAfter(delayMs: number): void {
    this.modules.timers.after(delayMs, () => this.#check());
  }

  /**
   * Kills the command that uses the most memory beyond its reservation. Resolves with true when its attempt has ended,
   * or with false if killing a command would not help.
   */
  async #killLargest(limitBytes: number): Promise<boolean> {
    const commands = this.modules.measure();
    const totalBytes = commands.reduce((sum, { usedBytes }) => sum + usedBytes, 0);
    const [largest] = commands.toSorted((a, b) => excessBytes(b) - excessBytes(a));
    if (largest === undefined || totalBytes < limitBytes * MIN_COMMANDS_SHARE) return false;
    const { attempt, usedBytes } = largest;
    const message =
      `out of memory: it used ${Math.round(usedBytes / MIB)} MiB when its worker passed ${this.maxPercent}% of ` +
      `its limit of ${Math.round(limitBytes / MIB)} MiB; reserve memory for the job, or give the worker more`;
    attempt.stop({ outcome: 'failed', message, immediate: true });
    this.modules.log.warn({ key: attempt.order.key, usedBytes, limitBytes }, 'memory is short: a command was killed');
    await attempt.untilEnded;
    return true;
  }
}

function excessBytes({ attempt, usedBytes }: CommandMemory): number {
  return usedBytes - (attempt.order.reservedMemoryBytes ?? 0);
}
