// A copy of the store has the marker too. A coordinator tells the two apart by writing an empty object with a new name,
// and asking the voters whether they see it (ADR 0091).
import type { NodeId } from '@synod/consensus';
import { ValueStoreError } from '@synod/value-store';
import type { ValueStore } from '@synod/value-store';
import type { Kernel } from '../../kernel/kernel.js';
import { createProbe, deleteProbe } from './store-layout.js';

export interface ProbeModules extends Pick<Kernel, 'members' | 'identity' | 'clock'> {
  /** Resolves with whether the other coordinator's store has the probe. Rejects if that coordinator can't tell. */
  readonly isSeenBy: (peerId: NodeId, probe: string) => Promise<boolean>;
}

/** How long a successful probe holds. It is repeated because the other coordinators may move to a copy. */
const REPEAT_MS = 60_000;

/** Finds out whether a majority of the voters sees what this coordinator writes to its store. */
export class StoreProbe {
  /** The result of the last probe that enough voters have answered. Undefined until there is one. */
  isShared: boolean | undefined;
  /** Why no probe could be written, while there is no result yet. The store may be full or read-only. */
  failure: string | undefined;
  private nextProbeAtMs = 0;

  constructor(private readonly modules: ProbeModules) {}

  /** Probes the store, unless a recent probe has succeeded. */
  async refresh(store: ValueStore): Promise<void> {
    const { clock } = this.modules;
    if (clock.monotonicMs() < this.nextProbeAtMs) return;
    try {
      this.isShared = (await this.probe(store)) ?? this.isShared;
      this.failure = undefined;
    } catch (error) {
      if (!(error instanceof ValueStoreError)) throw error;
      if (this.isShared === undefined) this.failure = error.message;
    }
    if (this.isShared === true) this.nextProbeAtMs = clock.monotonicMs() + REPEAT_MS;
  }

  private async probe(store: ValueStore): Promise<boolean | undefined> {
    const { members, identity, isSeenBy } = this.modules;
    const voterIds = members.voters.map(({ id }) => id);
    if (voterIds.every((id) => id === identity.nodeId)) return true;
    const probe = await createProbe(store);
    const answers = await Promise.all(
      voterIds.map(async (id) => id === identity.nodeId || isSeenBy(id, probe).catch(() => undefined)),
    );
    await deleteProbe(store, probe);
    const half = voterIds.length / 2;
    if (answers.filter((isSeen) => isSeen === true).length > half) return true;
    return answers.filter((isSeen) => isSeen === false).length >= half ? false : undefined;
  }
}
