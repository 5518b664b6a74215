import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { decodeStateRecord } from '@synod/contracts';
import { restoreJobsStateMachine, StateCheck } from '@synod/jobs';
import type { StateRecord } from '@synod/jobs';
import { openCheckpointStore } from '@synod/storage';
import { readCheckpointFile } from '@synod/storage/internals';
import { damageText, digestsOf, migrate, newDirectory, removeDirectories } from '../directories.spec-support.js';
import { FIRST_SAMPLE, SECOND_SAMPLE } from './samples.spec-support.js';

// These are the hashes of the states that the samples' commands give when they are applied directly.
const FIRST = { records: FIRST_SAMPLE, slot: 9, stateHash: '2:d31568bcba84665a' };
const SECOND = { records: SECOND_SAMPLE, slot: 8, stateHash: '2:f21e1b86b5d5929f' };
const FILE = 'image/data.mdb';

afterEach(() => jest.restoreAllMocks());
afterAll(removeDirectories);

async function directoryWith({ records, slot }: typeof FIRST): Promise<string> {
  const directory = newDirectory();
  const store = await openCheckpointStore({ directory, owner: 'owner' });
  const changes = records.map(({ key, text }) => ({ key, bytes: Buffer.from(`\u0001${text}`) }));
  await store.write({ slot, stateHash: 'a hash of version 0.1', changes });
  await store.close();
  return directory;
}

async function loadedFrom(file: string) {
  for await (const checkpoint of readCheckpointFile(file)) {
    const { slot, stateHash } = checkpoint.state;
    const records: StateRecord[] = [];
    for await (const chunk of checkpoint.records()) records.push(...chunk.map(decodeStateRecord));
    const machine = restoreJobsStateMachine({}, slot, records, stateHash);
    machine.checkInvariants();
    return { owner: checkpoint.owner, slot, stateHash: machine.stateHash() };
  }
  return undefined;
}

test.each([FIRST, SECOND])(
  'the checkpoint of version 0.1 at slot $slot becomes the state that its commands give today',
  async (sample) => {
    const directory = await directoryWith(sample);
    await migrate(directory);
    const { slot, stateHash } = sample;
    expect(await loadedFrom(join(directory, FILE))).toEqual({ owner: 'owner', slot, stateHash });
  },
);

test('a checkpoint that was set aside is converted under its name, so that a start can fall back on it', async () => {
  const directory = await directoryWith(FIRST);
  const setAside = join(directory, `${FILE}.damaged`);
  renameSync(join(directory, FILE), setAside);
  await migrate(directory);
  expect(await loadedFrom(setAside)).toMatchObject({ stateHash: FIRST.stateHash });
  expect(Object.keys(digestsOf(directory))).toEqual([`${FILE}.damaged`]);
});

test("a checkpoint in today's format is left as it is", async () => {
  const directory = await directoryWith(FIRST);
  await migrate(directory);
  const before = digestsOf(directory);
  await migrate(directory);
  expect(digestsOf(directory)).toEqual(before);
});

test('a checkpoint with a flipped bit, or with records that are no state, is left for the start to set aside', async () => {
  const flipped = await directoryWith(FIRST);
  damageText(join(flipped, FILE), 'leastLoaded');
  const incomplete = await directoryWith({ ...FIRST, records: FIRST_SAMPLE.slice(1) });
  for (const directory of [flipped, incomplete]) {
    const before = digestsOf(directory);
    await migrate(directory);
    expect(digestsOf(directory)).toEqual(before);
  }
});

test('a converted checkpoint that reads back with another hash does not replace the old one', async () => {
  const directory = await directoryWith(FIRST);
  const before = digestsOf(directory);
  // The check misses one record, as if the disk had lost it.
  jest.spyOn(StateCheck.prototype, 'add').mockImplementationOnce(() => undefined);
  await expect(migrate(directory)).rejects.toMatchObject({ code: 'copyDiffers' });
  expect(digestsOf(directory)).toEqual(before);
});
