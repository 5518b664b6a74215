import type { Clock } from '@synod/base';
import { REPORT_RESERVE_BYTES } from '@synod/jobs';
import type { AttemptReserve } from '@synod/jobs';
import { PAYLOAD_MAX_BYTES } from '@synod/wire';
import type { WorkingMemory } from '../../kernel/memory/working-memory.js';

/** The most that starting one attempt takes from the reserve: room for its report, and two copies of its payload. */
const MAX_ATTEMPT_BYTES = REPORT_RESERVE_BYTES + 3 * PAYLOAD_MAX_BYTES;
const MIN_INTERVAL_MS = 100;
const MAX_INTERVAL_MS = 60_000;
/** The interval between attempts doubles each time the overdraft grows by this share of the reserve. */
const DOUBLING_SHARE = 1 / 16;
/** The shortest interval between attempts while the checkpoint is behind. */
const CHECKPOINT_INTERVAL_MS = 500;

/**
 * Keeps the reports of attempts within the reserve in the coordinators' memory (ADR 0041). A report is never refused, so
 * fewer attempts start instead. They never stop altogether, because only a job that finishes frees its reports.
 *
 * Attempts also wait while the checkpoint is behind. Each one makes the checkpoint write its whole job again, so quick
 * retries of large jobs would otherwise put the whole state into every write.
 */
export class AttemptThrottle {
  private lastStartMs = -Infinity;

  constructor(
    private readonly reserve: () => AttemptReserve | undefined,
    private readonly workingMemory: Pick<WorkingMemory, 'isCheckpointBehind'>,
    private readonly clock: Pick<Clock, 'monotonicMs'>,
  ) {}

  /** Returns how many attempts may start now, beside the `unapplied` ones that were already proposed. */
  allowed(unapplied: number): number {
    const reserve = this.reserve();
    if (reserve === undefined) return Infinity;
    const { roomBytes, sizeBytes } = reserve;
    const { isCheckpointBehind } = this.workingMemory;
    if (roomBytes > 0 && !isCheckpointBehind) return Math.max(0, Math.ceil(roomBytes / MAX_ATTEMPT_BYTES) - unapplied);
    const forReserveMs = Math.min(MAX_INTERVAL_MS, MIN_INTERVAL_MS * 2 ** (-roomBytes / (sizeBytes * DOUBLING_SHARE)));
    const intervalMs = Math.max(forReserveMs, isCheckpointBehind ? CHECKPOINT_INTERVAL_MS : 0);
    return unapplied === 0 && this.clock.monotonicMs() - this.lastStartMs >= intervalMs ? 1 : 0;
  }

  /** Call when attempts were proposed. */
  started(): void {
    this.lastStartMs = this.clock.monotonicMs();
  }
}
