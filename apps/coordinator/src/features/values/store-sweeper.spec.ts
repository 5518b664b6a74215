import { Readable } from 'node:stream';
import { VirtualClock } from '@synod/testkit';
import { ValueStoreError } from '@synod/value-store';
import type { StoredObject } from '@synod/value-store';
import { advance } from '../../testing/basics.spec-support.js';
import { StoreSweeper } from './store-sweeper.js';
import type { SweeperModules } from './store-sweeper.js';

const LOCKED = 'own/1';

/** Starts a sweeper on a store that holds only garbage, and refuses to delete the first object. */
function aSweeper() {
  const clock = new VirtualClock();
  const keys = ['own', 'adopted'].flatMap((folder) => Array.from({ length: 20 }, (_, id) => `${folder}/${id + 1}`));
  const world = { objects: new Set(keys), isLocked: true, sweeps: 0, problem: undefined as string | undefined };
  const usableStore = {
    list(folder: string) {
      if (folder === 'own') world.sweeps += 1;
      return listingOf([...world.objects].filter((key) => key.startsWith(folder)));
    },
    listUploads: () => listingOf([]),
    delete({ key }: StoredObject) {
      if (key === LOCKED && world.isLocked) {
        return Promise.reject(new ValueStoreError({ code: 'unavailable' }, 'access denied'));
      }
      world.objects.delete(key);
      return Promise.resolve();
    },
  };
  const sweeper = new StoreSweeper({
    clock,
    timers: clock,
    logger: { warn: () => undefined },
    view: {
      values: {
        store: () => ({ folder: 'own', adoptedFolders: ['adopted'], keepForMs: 86_400_000 }),
        isGarbage: () => true,
      },
    },
    adopted: { sweepKey: '', list: () => usableStore.list('adopted') },
    monitor: { usableStore, noteRemoval: (failure: string | undefined) => (world.problem = failure) },
  } as unknown as SweeperModules);
  for (const loop of sweeper.loops) loop.lead();
  return { clock, world };
}

function listingOf(keys: readonly string[]): AsyncIterable<StoredObject> {
  return Readable.from(keys.map((key) => ({ key })));
}

describe('an object that the store refuses to delete', () => {
  it('keeps no other garbage in the store, and is reported until it is gone', async () => {
    const { clock, world } = aSweeper();
    await advance(clock, 5_000, 500);
    expect(world).toMatchObject({ objects: new Set([LOCKED]), problem: 'access denied' });
    world.isLocked = false;
    await advance(clock, 10_000, 500);
    expect(world).toMatchObject({ objects: new Set(), problem: undefined });
  });

  it('is tried again after pauses that double, because each try lists the whole store', async () => {
    const { clock, world } = aSweeper();
    // The sweeps begin after 0, 10, 30, 70 and 150 seconds.
    await advance(clock, 200_000, 500);
    expect(world.sweeps).toBe(5);
  });
});
