import type { CancelTimer, Clock, Timers } from '@synod/base';
import type { NodeId } from '@synod/consensus';
import type { ProcessMemory } from '../../kernel/memory/process-memory.js';
import type { VoterLimits } from '../../kernel/memory/voter-limits.js';

export interface MemoryReportsModules {
  readonly limits: Pick<VoterLimits, 'learn'>;
  readonly reachablePeers: () => readonly NodeId[];
  /** Identifies a member's stream to this coordinator, which a restart of that member replaces. */
  readonly streamFrom: (id: NodeId) => object | undefined;
  /** Asks a member for its memory. Resolves with undefined if another cluster answers at its address. */
  readonly ask: (id: NodeId) => Promise<ProcessMemory | undefined>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
}

const CHECK_INTERVAL_MS = 200;
/** How often a member is asked that hasn't answered since it connected. It may have restarted with another limit. */
const ASK_INTERVAL_MS = 2_000;
/** How often the other members are asked, in case their answer was dropped by a change of members. */
const REFRESH_INTERVAL_MS = 60_000;

/** Keeps asking the other members how much memory they have. */
export class MemoryReports {
  private askedAtMs = new Map<NodeId, number>();
  private readonly answeredStreams = new WeakSet<object>();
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
      const stream = this.modules.streamFrom(id);
      const hasAnswered = stream !== undefined && this.answeredStreams.has(stream);
      const isDue = nowMs - lastMs >= (hasAnswered ? REFRESH_INTERVAL_MS : ASK_INTERVAL_MS);
      this.askedAtMs.set(id, isDue ? nowMs : lastMs);
      if (isDue) void this.ask(id, stream);
    }
  }

  private async ask(id: NodeId, stream: object | undefined): Promise<void> {
    // A member that doesn't answer keeps its last known limit.
    const memory = await this.modules.ask(id).catch(() => undefined);
    if (!memory?.memoryBytes) return;
    if (stream !== undefined) this.answeredStreams.add(stream);
    this.modules.limits.learn(id, memory);
  }
}
