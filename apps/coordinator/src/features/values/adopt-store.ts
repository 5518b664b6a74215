import { sleep } from '@synod/base';
import { MAX_ADOPTED_FOLDERS } from '@synod/jobs';
import { CommandRefusedError } from '@synod/contracts';
import { apiError } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { ValueStore } from '@synod/value-store';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import { RENEWAL_INTERVAL_MS, SILENCE_MS } from './signs-of-life.js';
import type { Sighting, SignsOfLife } from './signs-of-life.js';
import type { StoreAccess } from './store-access.js';
import { grownFolders, takeInventory } from './store-inventory.js';
import { createMarker, hasMarker, listMarkers, newFolderName, objectFolders } from './store-layout.js';
import { AGREEMENT_MS, LACKS_OPTION } from './store-monitor.js';
import type { StoreMonitor } from './store-monitor.js';
import type { Survey } from './store-survey.js';

export interface AdoptModules extends Pick<Kernel, 'view' | 'reads' | 'identity' | 'clock' | 'timers'> {
  readonly proposeFor: ProposeFor;
  readonly monitor: Pick<StoreMonitor, 'own' | 'checkSoon'>;
  readonly access: StoreAccess;
  readonly survey: () => Promise<Survey>;
  readonly signs: Pick<SignsOfLife, 'look' | 'areOthersSilent'>;
}

export interface Adopted {
  readonly location: string;
  /** The number of objects in the adopted folders. */
  readonly objects: number;
  readonly keepForMs: number;
}

const POLL_MS = 200;

/** Makes the store that a majority of the voters sees the cluster's own, unless another cluster runs on it. */
export async function adoptStore(modules: AdoptModules, call: CallContext): Promise<Adopted> {
  const { view, reads, monitor, access, proposeFor } = modules;
  await reads.pass(leaderWaitMs(call.remainingMs));
  if (monitor.own === undefined) {
    throw view.values.store() ? access.unavailable(LACKS_OPTION) : new CommandRefusedError({ code: 'noValueStore' });
  }
  const { store, location, budgetBytes, keepForMs } = monitor.own;
  try {
    const marker = await agreedMarker(modules, store, call);
    if (!(await hasMarker(store, marker)))
      throw access.unavailable(`${location} is not the store that a majority sees`);
    const folders = await objectFolders(store);
    const adopt = folders.filter((folder) => folder !== view.values.store()?.folder).slice(-MAX_ADOPTED_FOLDERS);
    const { objects, traces } = await confirmAbandoned(modules, store, adopt);
    if (call.cancelled) throw access.unavailable('the caller has stopped waiting for the adoption');
    const settings = {
      marker,
      available: true,
      budgetBytes,
      keepForMs,
      folder: newFolderName(),
      adopt,
      ...(adopt.length > 0 && { traces }),
    };
    const options = { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) };
    expectReply(await proposeFor({ type: 'setValueStore', ...settings }, options, call), 'valueStoreSet');
    return { location, objects, keepForMs };
  } catch (error) {
    throw access.describe(error);
  }
}

/** Watches the store until it is clear that no other cluster runs on it, and returns what the folders hold. */
async function confirmAbandoned(modules: AdoptModules, store: ValueStore, folders: readonly string[]) {
  const { signsHash, others } = await awaitSilence(modules, store);
  const inventory = await takeInventory(store, folders);
  // A cluster of version 0.4 leaves no sign of life, so only its new objects can show that it runs.
  const unsigned = folders.filter((folder) => !others.some((sign) => sign.folder === folder));
  if (unsigned.length > 0) {
    await sleep(modules.timers, RENEWAL_INTERVAL_MS);
    const grown = grownFolders(inventory, await takeInventory(store, unsigned));
    if (grown.length > 0) throw storeInUse('written a value');
  }
  return { objects: inventory.objects, traces: { signsHash, lastObjects: inventory.lastObjects } };
}

/** Only a renewal during the call refuses it, because the other cluster may have died a moment ago. */
async function awaitSilence(modules: AdoptModules, store: ValueStore): Promise<Sighting> {
  const { signs } = modules;
  const first = await signs.look(store);
  for (let waitedMs = 0; !signs.areOthersSilent && waitedMs < SILENCE_MS; waitedMs += POLL_MS) {
    await sleep(modules.timers, POLL_MS);
    const { signsHash } = await signs.look(store);
    if (signsHash !== first.signsHash) throw storeInUse('renewed its sign of life');
  }
  return first;
}

function storeInUse(evidence: string): Error {
  return apiError(
    'VALUE_STORE_IN_USE',
    `Another cluster is running on this value store, and has just ${evidence} there. Stop it for good before you adopt the store. A restore drill needs no adoption.`,
  );
}

/** Returns a marker that a majority sees. A replaced store has none, so it gets one, which the voters then look for. */
async function agreedMarker(modules: AdoptModules, store: ValueStore, call: CallContext): Promise<string> {
  const { view, identity, clock, monitor, survey } = modules;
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
    await sleep(modules.timers, POLL_MS);
  }
  throw apiError(
    'VALUE_STORES_DIFFER',
    'No majority of the coordinators sees the same value store: give all of them the same --value-store, and check synod cluster status.',
  );
}
