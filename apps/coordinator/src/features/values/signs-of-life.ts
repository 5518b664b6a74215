// The leader of a running cluster keeps replacing an empty object in the store with one that has a new name. Other
// clusters watch whether the names change, so they need not trust anybody's wall clock (ADR 0091).
import { createHash } from 'node:crypto';
import { ValueStoreError } from '@synod/value-store';
import type { ValueStore } from '@synod/value-store';
import type { Kernel } from '../../kernel/kernel.js';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { createSign, hasMarker, listSigns } from './store-layout.js';
import type { SignOfLife } from './store-layout.js';
import type { StoreMonitor } from './store-monitor.js';

export interface SignsModules extends Pick<Kernel, 'view' | 'clock' | 'timers' | 'logger'> {
  readonly monitor: Pick<StoreMonitor, 'usableStore'>;
}

/** The signs of life in the store at one moment. */
export interface Sighting {
  readonly own: readonly SignOfLife[];
  readonly others: readonly SignOfLife[];
  /** The hash of the names of `others`. */
  readonly signsHash: string;
}

export const RENEWAL_INTERVAL_MS = 3_000;
/** A cluster whose sign stays the same for this long counts as stopped. That leaves time for a change of leader. */
export const SILENCE_MS = 10_000;
const STORE_POLL_MS = 200;

/** The leader task that renews this cluster's sign of life. It also knows whether other clusters renew theirs. */
export class SignsOfLife implements LeaderTask {
  readonly runsWhileHeld = true;
  readonly loops: readonly LeaderLoop[];
  private last: Sighting | undefined;
  private lookedAtMs = -Infinity;
  private unchangedSinceMs = Infinity;
  private renewalSeenAtMs = -Infinity;
  private ownKey: string | undefined;
  private isFailing = false;

  constructor(private readonly modules: SignsModules) {
    this.loops = [new LeaderLoop(() => this.renew(), modules)];
  }

  /** True if a recent look has found no sign of another cluster, or only signs that are no longer renewed. */
  get areOthersSilent(): boolean {
    if (!this.isRecent(this.lookedAtMs)) return false;
    return this.last?.others.length === 0 || this.lookedAtMs - this.unchangedSinceMs >= SILENCE_MS;
  }

  /** True if another cluster has just renewed its sign. After the first look, neither this nor silence is known. */
  get isOtherRunning(): boolean {
    return this.isRecent(this.renewalSeenAtMs);
  }

  /** Lists the signs now. Any coordinator may call this. Rejects with ValueStoreError. */
  async look(store: ValueStore): Promise<Sighting> {
    const { view, clock } = this.modules;
    const startedAtMs = clock.monotonicMs();
    const signs = await listSigns(store);
    const ownFolder = view.values.store()?.folder;
    const others = signs.filter(({ folder }) => folder !== ownFolder);
    const keys = others.map(({ key }) => key).sort();
    const signsHash = createHash('sha256').update(keys.join()).digest('hex');
    if (signsHash !== this.last?.signsHash) {
      this.unchangedSinceMs = clock.monotonicMs();
      if (others.length > 0 && this.isRecent(this.lookedAtMs)) this.renewalSeenAtMs = this.unchangedSinceMs;
    }
    this.lookedAtMs = startedAtMs;
    this.last = { own: signs.filter(({ folder }) => folder === ownFolder), others, signsHash };
    return this.last;
  }

  private isRecent(atMs: number): boolean {
    return this.modules.clock.monotonicMs() - atMs < SILENCE_MS;
  }

  private async renew(): Promise<number> {
    const { view, monitor, logger } = this.modules;
    const store = monitor.usableStore;
    const settings = view.values.store();
    if (store === undefined || settings?.folder === undefined) return STORE_POLL_MS;
    try {
      // A directory may have been unmounted since the monitor's last check.
      if (await hasMarker(store, settings.marker)) await this.replaceSign(store, settings.folder);
      this.isFailing = false;
    } catch (error) {
      if (!(error instanceof ValueStoreError)) throw error;
      if (!this.isFailing)
        logger.warn({ problem: error.message }, 'could not renew the sign of life in the value store');
      this.isFailing = true;
    }
    return RENEWAL_INTERVAL_MS;
  }

  /** One earlier sign stays, so that a listing always finds one. Deleting first bounds the signs if deletions fail. */
  private async replaceSign(store: ValueStore, folder: string): Promise<void> {
    const { own } = await this.look(store);
    const kept = own.find(({ key }) => key === this.ownKey) ?? own[0];
    for (const sign of own) if (sign !== kept) await store.delete(sign);
    this.ownKey = await createSign(store, folder);
  }
}
