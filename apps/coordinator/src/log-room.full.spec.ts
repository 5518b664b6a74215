import { randomBytes } from 'node:crypto';
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { assert } from '@synod/base';
import { encodeJobRecords } from '@synod/contracts';
import { VirtualClock } from '@synod/testkit';
import { BackupDirectory } from './features/backup/backup-directory.js';
import { BackupEncoder } from './features/backup/backup-file.js';
import { backupName } from './features/backup/backup-store.js';
import { eventually, objectsIn, refOf, refusedWith, Site } from './features/values/values.spec-support.js';
import type { TestCoordinator } from './features/values/values.spec-support.js';
import { closeDurable, openDurable } from './kernel/storage/data-directory.js';
import type { Durable } from './kernel/storage/data-directory.js';
import { aFinishedJob, quiet } from './testing/basics.spec-support.js';
import { mayMount, Volume } from './testing/volumes.spec-support.js';

const MIB = 2 ** 20;
const HOUR_MS = 3_600_000;
const UNAVAILABLE = refusedWith(503, 'VALUE_STORE_UNAVAILABLE');
const NO_ROOM_FOR_SNAPSHOT = { facts: { code: 'snapshotFailed', reason: 'ENOSPC' } };

const withMount = mayMount ? test : test.skip;
const volumes: Volume[] = [];
const coordinators: TestCoordinator[] = [];
const durables: Durable[] = [];
let site: Site;

beforeEach(() => {
  site = new Site();
});

afterEach(async () => {
  await Promise.all(coordinators.splice(0).map(({ app }) => app.stop()));
  await Promise.all(durables.splice(0).map(closeDurable));
  for (const volume of volumes.splice(0)) volume.unmount();
  await site.stop();
});

function mount(name: string, sizeMib: number): Volume {
  const volume = new Volume(site.path(name), sizeMib);
  volumes.push(volume);
  return volume;
}

async function start(name: string, ...args: string[]): Promise<TestCoordinator> {
  const coordinator = await site.start(name, ...args);
  coordinators.push(coordinator);
  return coordinator;
}

async function openStores(name: string): Promise<Durable> {
  const clock = new VirtualClock();
  const options = {
    directory: site.path(name),
    id: 'c1',
    address: '127.0.0.1:1',
    clusterName: 'synod',
    initialMembers: undefined,
  };
  const durable = await openDurable(options, { clock, timers: clock, logger: quiet });
  durables.push(durable);
  return durable;
}

async function submit(coordinator: TestCoordinator, payloadBytes = 2): Promise<void> {
  const job = { handler: { handler: 'resize', json: randomBytes(payloadBytes / 2).toString('hex') } };
  expect(await coordinator.send('POST', '/v1/jobs', job)).toMatchObject({ status: 201 });
}

/** Fills the log of a lone coordinator with 6 MB in a few entries. */
async function submitLargeJobs(coordinator: TestCoordinator): Promise<void> {
  for (let count = 0; count < 60; count += 1) await submit(coordinator, 100_000);
}

describe('values', () => {
  withMount(
    "uploads that together don't fit the coordinator's disk leave no files behind, and jobs are still accepted",
    async () => {
      const disk = mount('disk', 32);
      const store = site.path('disk/values');
      const coordinator = await start('disk/c1', '--value-store', store);
      const uploads = Array.from({ length: 6 }, () => coordinator.upload(randomBytes(7 * MIB)).catch(() => undefined));
      const stored = (await Promise.all(uploads)).filter((answer) => answer?.status === 200);
      await eventually(() => expect(objectsIn(store)).toHaveLength(stored.length));
      expect(disk.freeShare).toBeGreaterThan(0.14);

      disk.leaveFree(0.14);
      const refused = await coordinator.upload(randomBytes(100));
      expect(refused).toMatchObject(UNAVAILABLE);
      expect(refused.json['detail']).toContain('free or add space');
      await submit(coordinator);
    },
  );

  withMount(
    'a read-only store serves its values after a restart, declares none lost, and takes uploads once it is writable',
    async () => {
      const store = mount('store', 8);
      const args = ['--value-store', store.path];
      const group = await site.startGroup(args, args, args);
      const [first, , third] = group;
      coordinators.push(...group);
      const removed = randomBytes(100);
      const removedJobId = await first.submitWith(removed);
      for (const path of objectsIn(store.path)) rmSync(path);
      const kept = randomBytes(100);
      const keptJobId = await first.submitWith(kept);
      await third.app.stop();
      await eventually(() => store.remount('ro'));

      const restarted = await start('c3', '--id', 'c3', '--listen', third.address, ...args);
      await eventually(async () =>
        expect(refOf((await restarted.download(keptJobId, kept)).bytes)).toEqual(refOf(kept)),
      );
      expect(await restarted.download(removedJobId, removed)).toMatchObject(UNAVAILABLE);
      expect(await restarted.upload(removed)).toMatchObject(UNAVAILABLE);
      expect((await restarted.status()).valueStore?.warnings).toContainEqual(
        expect.stringContaining('can only be read'),
      );

      store.remount('rw');
      await eventually(async () => expect(await restarted.upload(removed)).toMatchObject({ status: 200 }));
    },
  );
});

describe('the log', () => {
  withMount('a full volume under log/ is reported, and the coordinator resumes when it has room', async () => {
    const volume = mount('c1/log', 16);
    const coordinator = await start('c1');
    await submit(coordinator);
    volume.leaveFree(0.01);
    await eventually(async () => expect((await coordinator.status()).verdict).toMatch(/disk of \S+ is full/));
    volume.leaveFree(1);
    await eventually(() => submit(coordinator));
  });

  withMount('a log on a full volume frees its old segments, although they are within its limits', async () => {
    const volume = mount('c1/log', 16);
    const coordinator = await start('c1');
    await submitLargeJobs(coordinator);
    volume.leaveFree(0.02);
    await eventually(() => expect(volume.freeShare).toBeGreaterThan(0.1));
    await eventually(() => submit(coordinator));
  });

  test('a lower --log-kept-mib applies to the few large entries from before a restart', async () => {
    const before = await start('c1');
    await submitLargeJobs(before);
    await before.app.stop();
    const segments = site.path('c1/log/segments');
    const logBytes = () => readdirSync(segments).reduce((sum, name) => sum + statSync(join(segments, name)).size, 0);
    const bytesBefore = logBytes();
    await start('c1', '--listen', before.address, '--log-kept-mib', '1');
    await eventually(() => expect(logBytes()).toBeLessThan(bytesBefore - 2 * MIB));
  });
});

describe('copies', () => {
  withMount('a backup stops at the reserve, and an expired backup then makes room for the next one', async () => {
    const { path } = mount('backups', 10);
    const clock = new VirtualClock(Date.UTC(2026, 0, 1));
    const options = { path, clusterId: 'synod-0123456789ab', coordinatorId: 'c1', keep: 5, keepForMs: 1.5 * HOUR_MS };
    const directory = new BackupDirectory(options, { clock, agingClock: clock, logger: quiet });
    const chunks = [(await BackupEncoder.create('')).start, Buffer.alloc(3 * MIB)];
    const backUp = () => {
      clock.advance(HOUR_MS);
      return directory.store(
        backupName(options.clusterId, clock.wallMs()),
        Readable.from(chunks),
        new AbortController().signal,
      );
    };
    await backUp();
    await backUp();
    await expect(backUp()).rejects.toMatchObject({ facts: { errno: 'ENOSPC' } });
    expect(readdirSync(path)).toHaveLength(1);
    await expect(backUp()).resolves.toBeGreaterThan(3 * MIB);
  });

  withMount(
    'snapshots in both directions stop at the reserve, and an outdated one makes room for the next',
    async () => {
      const disk = mount('c1', 16);
      const { checkpoint, snapshots } = await openStores('c1');
      await checkpoint.write({ slot: 1, stateHash: 'first', changes: [{ key: 'job', bytes: randomBytes(MIB / 2) }] });
      disk.leaveFree(0.09);
      await expect(snapshots.latest({ aboveSlot: 0 })).rejects.toMatchObject(NO_ROOM_FOR_SNAPSHOT);
      expect(readdirSync(site.path('c1/snapshots'))).toEqual([]);

      disk.leaveFree(0.12);
      await (await snapshots.latest({ aboveSlot: 0 }))?.close();
      await checkpoint.write({ slot: 2, stateHash: 'second', changes: [] });
      const outgoing = await snapshots.latest({ aboveSlot: 1 });
      assert(outgoing !== undefined, 'the checkpoint is new enough');
      const { index, data, checksum } = await outgoing.chunk(0);
      await outgoing.close();
      const incoming = await snapshots.receive(outgoing.info);
      await expect(incoming.add(index, data, checksum)).rejects.toMatchObject(NO_ROOM_FOR_SNAPSHOT);
    },
  );

  withMount("other members' finished jobs stay missing at the reserve, and are stored when there is room", async () => {
    const disk = mount('c1', 16);
    const { history } = await openStores('c1');
    await history.skipTo(5, 'c2');
    const store = () =>
      history.fetched([{ slot: 5, part: 0, records: encodeJobRecords([aFinishedJob(4)]) }], { slot: 6, part: 0 });
    disk.leaveFree(0.07);
    await expect(store()).rejects.toMatchObject({ code: 'ENOSPC' });
    expect(history.missing).toBeDefined();
    disk.leaveFree(1);
    await store();
    expect(history.missing).toBeUndefined();
  });
});

withMount('the first start after an upgrade succeeds on a full disk, by deleting the ballast', async () => {
  const volume = mount('c1', 64);
  const first = await site.start('c1');
  await submit(first);
  await first.app.stop();
  // Earlier versions don't write this file.
  rmSync(join(volume.path, 'has-served'));
  volume.leaveFree(0);
  await start('c1');
  expect(readdirSync(volume.path)).not.toContain('ballast');
});
