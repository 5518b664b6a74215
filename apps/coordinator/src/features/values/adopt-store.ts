import { VALUES_LEVEL } from '@synod/jobs';
import { CommandRefusedError } from '@synod/contracts';
import { failedPrecondition } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { ValueStore } from '@synod/value-store';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { StoreAccess } from './store-access.js';
import { createMarker, hasMarker, listMarkers, newFolderName, objectFolders } from './store-layout.js';
import { AGREEMENT_MS, LACKS_OPTION } from './store-monitor.js';
import type { StoreMonitor } from './store-monitor.js';
import type { Survey } from './store-survey.js';
import { levelTooLow } from './value-errors.js';

export interface AdoptModules extends Pick<Kernel, 'view' | 'reads' | 'identity' | 'clock' | 'timers'> {
  readonly proposeFor: ProposeFor;
  readonly monitor: Pick<StoreMonitor, 'own' | 'checkSoon'>;
  readonly access: StoreAccess;
  readonly survey: () => Promise<Survey>;
}

const POLL_MS = 200;

/** Makes the store that a majority of the voters sees the cluster's own, with all its folders. Returns its location. */
export async function adoptStore(modules: AdoptModules, call: CallContext): Promise<string> {
  const { view, reads, monitor, access, proposeFor } = modules;
  await reads.pass(leaderWaitMs(call.remainingMs));
  if (view.featureLevel < VALUES_LEVEL) throw levelTooLow(view.featureLevel);
  if (monitor.own === undefined) {
    throw view.values.store() ? access.unavailable(LACKS_OPTION) : new CommandRefusedError({ code: 'noValueStore' });
  }
  const { store, location, budgetBytes, keepForMs } = monitor.own;
  try {
    const marker = await agreedMarker(modules, store, call);
    if (!(await hasMarker(store, marker)))
      throw access.unavailable(`${location} is not the store that a majority sees`);
    const adopt = await objectFolders(store);
    const settings = { marker, available: true, budgetBytes, keepForMs, folder: newFolderName(), adopt };
    const options = { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) };
    expectReply(await proposeFor({ type: 'setValueStore', ...settings }, options, call), 'valueStoreSet');
    return location;
  } catch (error) {
    throw access.describe(error);
  }
}

/** Returns a marker that a majority sees. A replaced store has none, so it gets one, which the voters then look for. */
async function agreedMarker(modules: AdoptModules, store: ValueStore, call: CallContext): Promise<string> {
  const { view, identity, clock, timers, monitor, survey } = modules;
  const giveUpAtMs = clock.monotonicMs() + Math.min(AGREEMENT_MS, leaderWaitMs(call.remainingMs) / 2);
  for (let isFirst = true; clock.monotonicMs() < giveUpAtMs; isFirst = false) {
    const { markers } = await survey();
    const marker = markers.find((it) => it === view.values.store()?.marker) ?? markers[0];
    if (marker !== undefined) return marker;
    if (isFirst) {
      await store.create();
      if ((await listMarkers(store, identity.clusterId)).length === 0) await createMarker(store, identity.clusterId);
      monitor.checkSoon();
    }
    await new Promise<void>((resolve) => timers.after(POLL_MS, resolve));
  }
  throw failedPrecondition(
    'VALUE_STORES_DIFFER',
    'No majority of the coordinators sees the same value store: give all of them the same --value-store, and check synod cluster status.',
  );
}
