import type { CancelTimer, Clock, Timers } from '@synod/base';
import type { NodeId } from '@synod/consensus';
import type { ProcessMemory } from '../../kernel/memory/process-memory.js';
import type { VoterLimits } from '../../kernel/memory/voter-limits.js';

export interface MemoryReportsModules {
  readonly limits: Pick<VoterLimits, 'learn'>;
  readonly reachablePeers: () => readonly NodeId[];
  /** Asks a member for its memory. A member of an older version reports only some of it, or nothing. */
  readonly ask: (id: NodeId) => Promise<Partial<ProcessMemory>>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
}

const CHECK_INTERVAL_MS = 200;
/** How often each member is asked again, because it may have restarted with another limit. */
const ASK_INTERVAL_MS = 2_000;

/** Keeps asking the other members how much memory they have. */
export class MemoryReports {
  private askedAtMs = new Map<NodeId, number>();
  private cancel: CancelTimer | undefined;

  constructor(private readonly modules: MemoryReportsModules) {}

  start(): void {
    this.cancel = this.modules.timers.every(CHECK_INTERVAL_MS, () => this.askDueMembers());
  }

  stop(): void {
    this.cancel?.();
  }

  /** A member that was unreachable is forgotten, so it is asked as soon as it is back. */
  private askDueMembers(): void {
    const nowMs = this.modules.clock.monotonicMs();
    const before = this.askedAtMs;
    this.askedAtMs = new Map();
    for (const id of this.modules.reachablePeers()) {
      const lastMs = before.get(id) ?? -Infinity;
      const isDue = nowMs - lastMs >= ASK_INTERVAL_MS;
      this.askedAtMs.set(id, isDue ? nowMs : lastMs);
      if (isDue) void this.ask(id);
    }
  }

  private async ask(id: NodeId): Promise<void> {
    // A member that doesn't answer keeps its last known limit.
    const { memoryBytes, heapLimitBytes } = await this.modules.ask(id).catch((): Partial<ProcessMemory> => ({}));
    if (!memoryBytes) return;
    // An older member reports no heap limit. A guess that is too low would refuse jobs during an upgrade.
    this.modules.limits.learn(id, { memoryBytes, heapLimitBytes: heapLimitBytes || memoryBytes });
  }
}
