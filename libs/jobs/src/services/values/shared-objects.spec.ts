import { chargedBytesOf, MIN_CHARGED_VALUE_BYTES } from '../../model/records/values/value-store.js';
import type { ValueRef } from '../../model/records/values/value-ref.js';
import { refused } from '../../testing/machine.spec-support.js';
import { aHandlerJob, aValue, ValueDriver } from './values.spec-support.js';

const FIRST = aValue(1, 100);
const SECOND = aValue(2, 10_000);
const THIRD = aValue(3, 200);
const ALL = [FIRST, SECOND, THIRD];
const ALL_CHARGED_BYTES = 10_000 + 2 * MIN_CHARGED_VALUE_BYTES;

let driver: ValueDriver;

beforeEach(() => {
  driver = new ValueDriver();
});

const find = ({ sha256 }: ValueRef) => driver.machine.values.find(sha256);
const usage = () => driver.machine.values.usage();
const keyOf = ({ sha256 }: ValueRef) => `e${sha256.slice(1)}`;

function commit(object: string, values: readonly (ValueRef & { replaces?: string })[]) {
  const encrypted = values.map((value) => ({ ...value, encryptionKey: keyOf(value) }));
  return driver.command({ type: 'commitValues', object, values: encrypted });
}

function uploadTogether(values: Parameters<typeof commit>[1]): string {
  const object = driver.begin(chargedBytesOf(values));
  expect(commit(object, values)).toMatchObject({ type: 'valueCommitted' });
  return object;
}

it('values that are uploaded together lie one after another in one object, each with its own key', () => {
  const object = uploadTogether(ALL);
  expect(ALL.map(find)).toEqual([
    { object, offset: 0, sizeBytes: 100, encryptionKey: keyOf(FIRST) },
    { object, offset: 100, sizeBytes: 10_000, encryptionKey: keyOf(SECOND) },
    { object, offset: 10_100, sizeBytes: 200, encryptionKey: keyOf(THIRD) },
  ]);
  expect(usage()).toMatchObject({ count: 3, uploads: 0, usedBytes: ALL_CHARGED_BYTES });
});

it('a shared object stays, and counts in full, until its last value has expired', () => {
  const object = uploadTogether(ALL);
  const jobId = driver.submitOne(aHandlerJob(SECOND));
  driver.passRetention();
  expect(ALL.map((value) => driver.has(value))).toEqual([false, true, false]);
  expect([driver.dropped, driver.machine.values.isGarbage(object)]).toEqual([[], false]);
  expect(usage()).toMatchObject({ count: 1, usedBytes: ALL_CHARGED_BYTES });

  driver.cancel(jobId);
  driver.passRetention();
  expect([driver.dropped, driver.machine.values.isGarbage(object)]).toEqual([[object], true]);
  expect(usage()).toMatchObject({ count: 0, usedBytes: 0 });
});

it('stored values keep their earlier objects, and a shared object that adds no value is dropped', () => {
  driver.upload(FIRST);
  const object = uploadTogether([...ALL, THIRD]);
  expect(ALL.map(find)).toMatchObject([{ object: 'a/1' }, { object, offset: 100 }, { object, offset: 10_100 }]);
  expect(driver.dropped).toEqual([]);
  const repeated = uploadTogether(ALL);
  expect(driver.dropped).toEqual([repeated]);
});

it('a damaged shared object is dropped only when all of its values have been replaced', () => {
  const replaces = uploadTogether(ALL);
  driver.command({ type: 'commitValue', object: driver.begin(100), sha256: FIRST.sha256, replaces });
  expect(find(FIRST)).toEqual({ object: 'a/2', sizeBytes: 100 });
  expect(driver.dropped).toEqual([]);
  uploadTogether([SECOND, THIRD].map((value) => ({ ...value, replaces })));
  expect(driver.dropped).toEqual([replaces]);
  expect(usage().usedBytes).toBe(ALL_CHARGED_BYTES);
});

it('a listed shared object accounts for all of its values in a census', () => {
  const listed = uploadTogether([FIRST, SECOND]);
  const unlisted = uploadTogether([THIRD]);
  const census = driver.machine.values.startCensus();
  census.noteListed(listed);
  expect([...census.unlisted()].flat()).toEqual([{ sha256: THIRD.sha256, object: unlisted, isUsed: false }]);
});

it('values are refused together if their upload has reserved too little', () => {
  expect(commit(driver.begin(10_300), ALL)).toEqual(refused({ code: 'valueUploadLost' }));
  expect(usage().count).toBe(0);
});

it('values are refused together if a voter has no memory for all of their records', () => {
  driver.command({ type: 'setMemoryLimits', limits: [{ memberId: 'c2', totalBytes: 1_000, heapBytes: 1_000 }] });
  expect(commit(driver.begin(ALL_CHARGED_BYTES), ALL)).toEqual(
    refused({ code: 'valuesFull', memberId: 'c2', count: 0 }),
  );
  expect(usage().count).toBe(0);
});
