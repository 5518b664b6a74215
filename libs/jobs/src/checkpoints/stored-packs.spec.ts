import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Base64, JobId, JobSpec } from '../model/records/jobs/job.js';
import { STORED_PACKS_LEVEL } from '../model/records/feature-levels.js';
import { STATE_HASH_VERSION } from '../model/rows/state-hash.js';
import type { StateRecord } from '../model/rows/state-record.js';
import {
  checkStoredHashes,
  isStoredPack,
  readStoredPack,
  rowsOfPack,
  writeStoredPack,
} from '../model/storage/stored-pack.js';
import type { LoadedPack } from '../model/storage/stored-pack.js';
import { beginJobsRestore, restoreJobsStateMachine } from '../state-machine/state-machine.js';
import type { CheckedJobsStateMachine } from '../state-machine/state-machine.js';
import {
  asRows,
  CheckpointedReplica,
  checkpointOf,
  recordsOf,
  viewOf,
} from '../testing/checkpoint-replicas.spec-support.js';
import { aSpec, aWorker, Driver, DriverWithoutCheckpoints } from '../testing/machine.spec-support.js';
import { StateCheck } from './state-check.js';

const DAMAGE = expect.objectContaining({ code: 'imageDamaged' }) as Error;

function specWith(text: string): JobSpec {
  const payload: Base64 = Buffer.from(text).toString('base64');
  return aSpec({ task: { kind: 'handler', handler: 'mail', payload } });
}

function submitOrders(driver: Driver, count: number): readonly JobId[] {
  return driver.submit(...Array.from({ length: count }, (_, at) => specWith(`order-${at};`)));
}

/** A state with one full pack of 32 jobs, and a second pack of two. */
function twoPacks(): Driver {
  const driver = new Driver();
  driver.raiseLevel();
  submitOrders(driver, 34);
  return driver;
}

function packsOf(records: Iterable<StateRecord>): Uint8Array[] {
  return Array.from(records, ({ value }) => value).filter(isStoredPack);
}

/** Returns the machine's records, with its pack number `position` replaced. */
function withPack(machine: CheckedJobsStateMachine, position: number, change: (pack: Uint8Array) => Uint8Array) {
  const records = recordsOf(checkpointOf(machine.records()));
  const pack = packsOf(records)[position] as Uint8Array;
  return records.map(({ key, value }) => ({ key, value: value === pack ? change(pack) : value }));
}

/** Changes a payload and writes a valid checksum, as a writer with a fault would. */
function withOtherPayload(bytes: Uint8Array): Uint8Array {
  const stored = readStoredPack(bytes);
  stored.pack[stored.pack.length - 1] = 0;
  return writeStoredPack(stored);
}

function restore(machine: CheckedJobsStateMachine, records: readonly StateRecord[], rehashesAllJobs = false) {
  const restoring = beginJobsRestore({}, machine.appliedSlot, { rehashesAllJobs });
  restoring.add(records);
  return restoring.finish(machine.stateHash());
}

function checkAsStream(machine: CheckedJobsStateMachine, records: readonly StateRecord[]): void {
  const check = new StateCheck(machine.appliedSlot);
  for (const record of records) check.add(record);
  check.finish(machine.stateHash());
}

describe('a stored pack', () => {
  it('is not written below its feature level', () => {
    const driver = new Driver();
    driver.raiseLevel(STORED_PACKS_LEVEL - 1);
    submitOrders(driver, 34);
    expect(packsOf(driver.machine.records())).toEqual([]);
    expect(restore(driver.machine, [...driver.machine.records()]).hasOutdatedRecords).toBe(false);
    driver.raiseLevel(STORED_PACKS_LEVEL);
    expect(packsOf(driver.machine.records())).toHaveLength(2);
  });

  it('holds the waiting jobs of its page beside the running ones, and nothing of those that have left', () => {
    const driver = new Driver();
    driver.raiseLevel();
    driver.open(aWorker('w1', { handlers: ['mail'] }));
    const [running = '', cancelled = ''] = submitOrders(driver, 3);
    driver.assign(running, 'w1');
    // This entry is not followed by packing, so the pack in memory still has the job.
    const { machine } = driver;
    machine.apply(machine.appliedSlot + 1, [driver.envelope({ type: 'cancelJob', jobId: cancelled, reason: '' })]);
    const [pack] = packsOf(machine.records()) as [Uint8Array];
    expect(
      Buffer.from(pack)
        .toString()
        .match(/order-\d/g),
    ).toEqual(['order-2']);
    expect(readStoredPack(pack).otherRows).toMatchObject([{ jobId: running }]);
    expect(viewOf(restore(machine, [...machine.records()]))).toBe(viewOf(machine));
  });

  it.each(['plain', 'é', '語', '"', '\\', '\n', '\u0001', '\u007f', '\ud800'])(
    'with the text %j is charged the same memory after a restart',
    (text) => {
      const driver = new Driver();
      driver.raiseLevel();
      driver.submit(aSpec(), aSpec({ labels: { note: text } }));
      const records = [...driver.machine.records()];
      expect(packsOf(records)).toHaveLength(1);
      // The invariants compute each job's charge again.
      expect(() => restore(driver.machine, records).checkInvariants()).not.toThrow();
    },
  );

  it('is refused if any byte has changed, or if it was cut off', () => {
    const { machine } = twoPacks();
    const [, pack] = packsOf(machine.records()) as [Uint8Array, Uint8Array];
    for (const [at, byte] of pack.entries()) {
      for (const damaged of [pack.with(at, byte ^ (1 << (at % 8))), pack.subarray(0, at)]) {
        expect(() => readStoredPack(damaged)).toThrow(expect.objectContaining({ code: 'recordDamaged' }) as Error);
      }
    }
    const flipped = withPack(machine, 1, (bytes) => bytes.with(-1, 0));
    expect(() => restore(machine, flipped)).toThrow(DAMAGE);
  });

  it.each<[string, (stored: LoadedPack) => Partial<LoadedPack>]>([
    ['another hash', ({ hashes }) => ({ hashes: hashes.with(0, 1) })],
    ['too few hashes', ({ hashes }) => ({ hashes: hashes.slice(2) })],
    ['another group', () => ({ groupId: 1 })],
    ['too few bytes of payloads', ({ pack }) => ({ pack: pack.subarray(0, -1) })],
    ['columns that are no JSON', ({ pack }) => ({ pack: pack.subarray(1) })],
  ])('is refused in spite of a valid checksum if it has %s', (_, change) => {
    const { machine } = twoPacks();
    const records = withPack(machine, 1, (bytes) => {
      const stored = readStoredPack(bytes);
      return writeStoredPack({ ...stored, ...change(stored) });
    });
    expect(() => restore(machine, records)).toThrow(DAMAGE);
    expect(() => checkAsStream(machine, records)).toThrow(DAMAGE);
  });

  it('is missed if it is absent, and refused if it is there twice or under the key of another kind', () => {
    const { machine } = twoPacks();
    const records = [...machine.records()];
    const pack = records.find(({ value }) => isStoredPack(value)) as StateRecord;
    const others = records.filter((record) => record !== pack);
    const copy = { key: 'j/00000000009', value: pack.value };
    for (const damaged of [
      others,
      [...records, pack],
      [...records, copy],
      [...others, { ...copy, key: 'w/00000000009' }],
    ]) {
      expect(() => restore(machine, damaged)).toThrow(DAMAGE);
    }
  });

  it('whose jobs differ from their hashes is found by a restart if it is the first, and always by a deep check', () => {
    const { machine } = twoPacks();
    expect(() => restore(machine, withPack(machine, 0, withOtherPayload))).toThrow(DAMAGE);
    const records = withPack(machine, 1, withOtherPayload);
    expect(() => restore(machine, records, true)).toThrow(DAMAGE);
    expect(() => checkAsStream(machine, records)).toThrow(DAMAGE);
  });

  it('with the hashes of another version is hashed again, and then counts as outdated', () => {
    const { machine } = twoPacks();
    const records = withPack(machine, 1, (bytes) => {
      const stored = readStoredPack(bytes);
      return writeStoredPack({ ...stored, hashes: stored.hashes.map(() => 7) }, STATE_HASH_VERSION + 1);
    });
    checkAsStream(machine, records);
    const restored = restore(machine, records);
    restored.checkInvariants();
    expect(restored.hasOutdatedRecords).toBe(true);
  });

  // If this fails, checkpoints and backups that exist would be read wrongly. Give the change a new record format.
  it('of version 0.3 is read as the jobs that it was written from, with the hashes that they have today', () => {
    const file = join(__dirname, '..', '..', 'testdata', 'stored-pack-level-13.json');
    const golden = JSON.parse(readFileSync(file, 'utf8')) as { readonly base64: string; readonly rows: unknown };
    const stored = readStoredPack(Buffer.from(golden.base64, 'base64'));
    expect(rowsOfPack(stored)).toEqual(golden.rows);
    if (stored.hasCurrentHashes) checkStoredHashes(stored);
  });
});

describe('pages that were stored as rows', () => {
  /** More than one checkpoint rewrites. */
  const PAGES = 260;

  function rewriteAll(replica: CheckpointedReplica): number[] {
    const packCounts: number[] = [];
    while (replica.machine.hasOutdatedRecords) {
      replica.machine.rewriteOutdatedRecords();
      for (const { key, value } of replica.machine.takeChanges()) {
        for (const entry of checkpointOf([{ key, value }])) replica.checkpoint.set(...entry);
      }
      packCounts.push(packsOf(recordsOf(replica.checkpoint)).length);
    }
    return packCounts;
  }

  it('are rewritten a few at a time once the feature level has risen', () => {
    const driver = new DriverWithoutCheckpoints();
    const { machine } = driver;
    const specs = new Array<JobSpec>(32 * PAGES).fill(aSpec());
    machine.apply(1, [driver.envelope({ type: 'submitJobs', specs, idempotencyKey: '' })]);
    machine.prepareChanges(Infinity);
    machine.apply(2, [driver.envelope({ type: 'setFeatureLevel', level: STORED_PACKS_LEVEL })]);
    const replica = new CheckpointedReplica(machine, checkpointOf(machine.takeChanges()));
    expect(machine.changedCount).toBe(0);
    expect(rewriteAll(replica)).toEqual([250, PAGES]);
    const restored = restore(machine, recordsOf(replica.checkpoint));
    expect([restored.counts().ready, restored.hasOutdatedRecords]).toEqual([specs.length, false]);
  });

  it('are rewritten after a restart that finds them', () => {
    const { machine } = twoPacks();
    const records = asRows(machine.records());
    const restored = restoreJobsStateMachine({}, machine.appliedSlot, records, machine.stateHash());
    const replica = new CheckpointedReplica(restored, checkpointOf(records));
    expect(rewriteAll(replica)).toEqual([2]);
    expect(replica.checkpoint).toEqual(checkpointOf(machine.records()));
  });
});
