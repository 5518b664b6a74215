import { sleep } from '@synod/base';
import { CommandRefusedError } from '@synod/contracts';
import type { CallContext, RpcError } from '@synod/rpc';
import { ValueStoreError } from '@synod/value-store';
import type { ValueStore } from '@synod/value-store';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import { hasMarker } from './store-layout.js';
import { AGREEMENT_MS } from './store-monitor.js';
import type { StoreMonitor } from './store-monitor.js';
import { storeUnavailable } from './value-errors.js';

export type AccessModules = Pick<Kernel, 'view' | 'reads' | 'identity' | 'clock' | 'timers'>;

const POLL_MS = 50;

/** Hands the value store to transfers, and turns its failures into errors after which callers try another coordinator. */
export class StoreAccess {
  constructor(
    private readonly monitor: StoreMonitor,
    private readonly modules: AccessModules,
  ) {}

  /** Returns the cluster's store. In the first moments of a cluster or of this coordinator, it waits for the store. */
  async store(call: CallContext): Promise<ValueStore> {
    const { monitor } = this;
    const { view, reads, clock, timers } = this.modules;
    if (monitor.usableStore === undefined) await reads.pass(leaderWaitMs(call.remainingMs));
    const giveUpAtMs = clock.monotonicMs() + Math.min(AGREEMENT_MS, leaderWaitMs(call.remainingMs));
    for (;;) {
      const { usableStore, problem } = monitor;
      if (usableStore !== undefined && view.values.store()?.folder !== undefined) return usableStore;
      if (problem !== undefined) throw this.unavailable(problem);
      if (monitor.own === undefined) throw new CommandRefusedError({ code: 'noValueStore' });
      if (call.cancelled || clock.monotonicMs() >= giveUpAtMs)
        throw this.unavailable('the coordinators have not agreed on a store yet');
      await sleep(timers, POLL_MS);
    }
  }

  /** Like {@link store}, but refuses a store that can only be read. */
  async storeForUpload(call: CallContext): Promise<ValueStore> {
    const store = await this.store(call);
    this.requireProbe();
    return store;
  }

  /** Throws unless the store is known to be the cluster's now. A directory may have been unmounted since the last check. */
  async confirm(store: ValueStore): Promise<void> {
    this.requireProbe();
    const marker = this.modules.view.values.store()?.marker;
    if (marker !== undefined && (await hasMarker(store, marker))) return;
    throw new ValueStoreError({ code: 'unavailable' }, "it no longer has the cluster's marker");
  }

  /** Returns what the caller gets for an error during a transfer. */
  describe(error: unknown): unknown {
    if (!(error instanceof ValueStoreError)) return error;
    this.monitor.checkSoon();
    return this.unavailable(`${this.monitor.own?.location ?? ''}: ${error.message}`);
  }

  unavailable(cause: string): RpcError {
    return storeUnavailable(this.modules.identity.nodeId, cause);
  }

  private requireProbe(): void {
    const { own, probeFailure } = this.monitor;
    if (probeFailure !== undefined) throw this.unavailable(`${own?.location ?? ''} can only be read: ${probeFailure}`);
  }
}
