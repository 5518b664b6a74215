import { Readable } from 'node:stream';
import type { StoreTraces } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { ValueStoreError } from '@synod/value-store';
import type { StoredObject } from '@synod/value-store';
import { advance } from '../../testing/basics.spec-support.js';
import { AdoptedFolders } from './adopted-folders.js';
import type { AdoptedModules } from './adopted-folders.js';
import { SignsOfLife, SILENCE_MS } from './signs-of-life.js';
import type { SignsModules } from './signs-of-life.js';
import { StoreSweeper } from './store-sweeper.js';
import type { SweeperModules } from './store-sweeper.js';

const KEEP_MS = 30_000;

/** A leader whose state has adopted the folder `old`, and names none of its objects. The retention has not started. */
function aLeader() {
  const clock = new VirtualClock();
  const keys = new Set(['markers/m', 'old/1']);
  const world = { isFull: false, adoptedFolders: ['old'] };
  let adoption: { sinceMs: number; traces: StoreTraces } | undefined;
  const usableStore = {
    has: async (key: string) => keys.has(key),
    list: (folder: string) => Readable.from([...keys].filter((key) => key.startsWith(folder)).map((key) => ({ key }))),
    listUploads: () => Readable.from([]),
    delete: async ({ key }: StoredObject) => keys.delete(key),
    async write(key: string) {
      if (world.isFull) throw new ValueStoreError({ code: 'unavailable' }, 'no space left');
      keys.add(key);
    },
  };
  const modulesOf = (folder: string) =>
    ({
      clock,
      timers: clock,
      logger: { info: () => undefined, warn: () => undefined },
      monitor: { usableStore, noteRemoval: () => undefined },
      view: {
        values: {
          store: () => ({ marker: 'm', folder, adoptedFolders: world.adoptedFolders, keepForMs: KEEP_MS }),
          adoptedRetention: () =>
            adoption && { ...adoption, isOver: clock.monotonicMs() >= adoption.sinceMs + KEEP_MS },
          isGarbage: () => true,
        },
      },
      async proposeAsLeader({ traces }: { traces?: StoreTraces }) {
        adoption = traces && { sinceMs: clock.monotonicMs(), traces };
        if (traces === undefined) world.adoptedFolders = [];
      },
    }) as unknown as SignsModules & AdoptedModules & SweeperModules;
  const modules = modulesOf('own');
  const signs = new SignsOfLife(modules);
  const sweeper = new StoreSweeper({ ...modules, adopted: new AdoptedFolders({ ...modules, signs }) });
  const loops = [...signs.loops, ...sweeper.loops];
  for (const loop of loops) loop.lead();
  const pass = (durationMs: number) => advance(clock, durationMs, 500);
  async function runOriginalFor(durationMs: number): Promise<void> {
    const original = new SignsOfLife(modulesOf('old'));
    for (const loop of original.loops) loop.lead();
    await pass(durationMs);
    for (const loop of original.loops) loop.yield();
  }
  return { keys, world, signs, loops, pass, runOriginalFor };
}

test('adopted objects stay while the original cluster runs again, and for a whole retention after it', async () => {
  const { keys, signs, pass, runOriginalFor } = aLeader();
  await pass(KEEP_MS / 2);
  await runOriginalFor(2 * KEEP_MS);
  expect(signs.isOtherRunning).toBe(true);
  await pass(KEEP_MS);
  expect(keys).toContain('old/1');
  await pass(2 * SILENCE_MS);
  expect(keys).not.toContain('old/1');
});

test('a cluster that ran while no leader was watching starts the retention of adopted objects again', async () => {
  const { keys, loops, pass, runOriginalFor } = aLeader();
  await pass(KEEP_MS / 2);
  for (const loop of loops) loop.yield();
  await runOriginalFor(KEEP_MS);
  for (const loop of loops) loop.lead();
  await pass(KEEP_MS);
  expect(keys).toContain('old/1');
});

test('a new object from a cluster without a sign of life cancels the adoption', async () => {
  const { keys, world, pass } = aLeader();
  await pass(KEEP_MS / 2);
  keys.add('old/2');
  await pass(3 * KEEP_MS);
  expect(world.adoptedFolders).toEqual([]);
  expect([...keys]).toEqual(expect.arrayContaining(['old/1', 'old/2']));
});

test('a store that is too full for a sign of life is still swept, and later holds only two signs', async () => {
  const { keys, world, pass } = aLeader();
  world.isFull = true;
  await pass(2 * KEEP_MS);
  expect([...keys]).toEqual(['markers/m']);
  world.isFull = false;
  await pass(KEEP_MS);
  expect([...keys].filter((key) => key.includes('alive'))).toHaveLength(2);
});
