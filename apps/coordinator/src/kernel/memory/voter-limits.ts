import type { NodeId } from '@synod/consensus';
import { USER_KEYS_SHARE } from '@synod/jobs';
import type { JobsView, MemoryLimit } from '@synod/jobs';
import type { Roster } from '../members/roster.js';
import type { ProcessMemory } from './process-memory.js';

const MIB = 2 ** 20;

/** What a coordinator with plenty of memory keeps for everything but the state, such as requests and checkpoints. */
const WORKING_MEMORY_BYTES = 1024 * MIB;
const WORKING_HEAP_BYTES = 256 * MIB;

/**
 * Returns how much the state may be charged on a member (ADR 0041). A member that receives a snapshot holds two states,
 * so the state gets half of what the working memory leaves. Users' idempotency keys get their share in addition to
 * the limit, so the limit leaves room for it. A small member needs less working memory.
 */
export function memoryLimitOf(memberId: NodeId, { memoryBytes, heapLimitBytes }: ProcessMemory): MemoryLimit {
  const stateBytes = (memoryBytes - WORKING_MEMORY_BYTES) / 2;
  return {
    memberId,
    totalBytes: Math.floor(Math.max(memoryBytes / 6, stateBytes / (1 + USER_KEYS_SHARE))),
    // Objects on the heap are charged three times their size, so two states at this limit take five sixths of the rest.
    heapBytes: Math.floor(Math.max(heapLimitBytes / 4, (heapLimitBytes - WORKING_HEAP_BYTES) * 1.25)),
  };
}

/**
 * The memory limits of the voters, as far as this coordinator knows them. A voter that has not reported to this process
 * keeps the limit that is in the log, because it must hold the state when it comes back.
 */
export class VoterLimits {
  private readonly reported = new Map<NodeId, MemoryLimit>();
  private cached: { readonly logged: readonly MemoryLimit[]; readonly limits: readonly MemoryLimit[] } | undefined;

  constructor(
    private readonly view: Pick<JobsView, 'memory'>,
    private readonly roster: Pick<Roster, 'voters' | 'get' | 'onChange'>,
  ) {
    roster.onChange(() => {
      this.cached = undefined;
      for (const id of this.reported.keys()) if (roster.get(id) === undefined) this.reported.delete(id);
    });
  }

  /** The limits, sorted by member id. A voter whose memory is unknown has none. */
  get current(): readonly MemoryLimit[] {
    const logged = this.view.memory.limits();
    if (this.cached?.logged !== logged) {
      const limitOf = (id: NodeId) => this.reported.get(id) ?? logged.find(({ memberId }) => memberId === id);
      this.cached = { logged, limits: this.roster.voters.flatMap(({ id }) => limitOf(id) ?? []) };
    }
    return this.cached.limits;
  }

  /** The lowest of all limits, or Infinity. */
  get lowestBytes(): number {
    return Math.min(...this.current.flatMap(({ totalBytes, heapBytes }) => [totalBytes, heapBytes]));
  }

  learn(memberId: NodeId, memory: ProcessMemory): void {
    this.reported.set(memberId, memoryLimitOf(memberId, memory));
    this.cached = undefined;
  }
}
