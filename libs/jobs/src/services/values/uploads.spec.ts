import {
  MIN_CHARGED_VALUE_BYTES,
  VALUE_GRACE_MS,
  VALUE_UPLOAD_LIFETIME_MS,
} from '../../model/records/values/value-store.js';
import { Driver, refused } from '../../testing/machine.spec-support.js';
import { aHandlerJob, aValue, KEEP_MS, ValueDriver } from './values.spec-support.js';

const VALUE = aValue(1);
const { sha256 } = VALUE;
const UPLOAD_LOST = refused({ code: 'valueUploadLost' });

let driver: ValueDriver;

beforeEach(() => {
  driver = new ValueDriver();
});

const isGarbage = (object: string) => driver.machine.values.isGarbage(object);
const usage = () => driver.machine.values.usage();
const commit = (object: string) => driver.command({ type: 'commitValue', object, sha256 });
const restore = () => driver.machine.beginNewGroup(driver.machine.appliedSlot + 100, driver.nowMs);
const release = () => driver.command({ type: 'release', decidedAtMs: driver.nowMs });

describe('uploads', () => {
  it('a cluster without a store refuses an upload', () => {
    const plain = new Driver();
    plain.raiseLevel();
    expect(plain.command({ type: 'beginValueUpload', sizeBytes: 1 })).toEqual(refused({ code: 'noValueStore' }));
  });

  it('an upload reserves the budget until it is aborted, and a small one reserves the minimum', () => {
    driver.setStore({ budgetBytes: 2 * MIN_CHARGED_VALUE_BYTES });
    const first = driver.begin(0);
    driver.begin(1);
    expect(driver.command({ type: 'beginValueUpload', sizeBytes: 1 })).toMatchObject({
      refusal: { code: 'valueBudgetExceeded', usedBytes: 2 * MIN_CHARGED_VALUE_BYTES },
    });
    driver.command({ type: 'abortValueUpload', object: first });
    expect(driver.dropped).toEqual([first]);
    expect(driver.begin(1)).toBe('a/3');
  });

  it('the memory of the smallest voter bounds the number of values', () => {
    driver.command({ type: 'setMemoryLimits', limits: [{ memberId: 'c2', totalBytes: 1_000, heapBytes: 1_000 }] });
    driver.upload(VALUE);
    expect(driver.command({ type: 'beginValueUpload', sizeBytes: 1 })).toEqual(
      refused({ code: 'valuesFull', memberId: 'c2', count: 1 }),
    );
  });

  it('an upload that is not renewed becomes garbage, and can no longer be committed', () => {
    const abandoned = driver.begin();
    const renewed = driver.begin();
    driver.pass(VALUE_UPLOAD_LIFETIME_MS - 1);
    driver.command({ type: 'renewValueUpload', object: renewed });
    driver.pass(1);
    expect(driver.dropped).toEqual([abandoned]);
    expect([abandoned, renewed].map(isGarbage)).toEqual([true, false]);
    expect(commit(abandoned)).toEqual(UPLOAD_LOST);
    expect(commit(renewed)).toEqual({ type: 'valueCommitted', object: renewed });
  });

  it('an abort that arrives after the commit leaves the value alone', () => {
    driver.upload(VALUE);
    driver.command({ type: 'abortValueUpload', object: 'a/1' });
    expect(driver.dropped).toEqual([]);
    expect(driver.has(VALUE)).toBe(true);
  });

  it('equal content is kept once, in the earlier object unless the commit replaces it', () => {
    driver.upload(VALUE);
    expect(commit(driver.begin())).toEqual({ type: 'valueCommitted', object: 'a/1' });
    driver.command({ type: 'commitValue', object: driver.begin(), sha256, replaces: 'a/1' });
    driver.command({ type: 'commitValue', object: driver.begin(), sha256, replaces: 'a/1' });
    expect(driver.machine.values.find(sha256)).toEqual({ object: 'a/3', sizeBytes: VALUE.sizeBytes });
    expect(driver.dropped).toEqual(['a/2', 'a/1', 'a/4']);
    expect(usage()).toMatchObject({ count: 1, usedBytes: VALUE.sizeBytes, unusedBytes: VALUE.sizeBytes });
  });

  it('a value has the encryption key of the object that is kept, and none if that object is not encrypted', () => {
    const keyAfter = (fields: { encryptionKey?: string; replaces?: string }) => {
      driver.command({ type: 'commitValue', object: driver.begin(), sha256, ...fields });
      return driver.machine.values.find(sha256)?.encryptionKey;
    };
    const first = '0f'.repeat(32);
    const second = 'f0'.repeat(32);
    expect(keyAfter({ encryptionKey: first })).toBe(first);
    expect(keyAfter({ encryptionKey: second })).toBe(first);
    expect(keyAfter({ encryptionKey: second, replaces: 'a/1' })).toBe(second);
    expect(keyAfter({ replaces: 'a/3' })).toBeUndefined();
    expect(keyAfter({ encryptionKey: first })).toBeUndefined();
  });

  it('an uploader has a minute to name its value, even if another job has used that value meanwhile', () => {
    driver.setStore({ keepForMs: 0 });
    const single = driver.upload(aValue(2));
    const unused = driver.upload(aValue(3));
    driver.upload(VALUE);
    driver.upload(VALUE);
    for (const jobId of driver.submit(aHandlerJob(single), aHandlerJob(VALUE))) driver.cancel(jobId);
    driver.pass(VALUE_GRACE_MS - 1);
    expect([single, unused, VALUE].map((value) => driver.has(value))).toEqual([false, true, true]);
    driver.pass(1);
    expect(usage().count).toBe(0);
  });

  it('an object whose id was not issued, or whose name or folder is unknown, is no garbage', () => {
    driver.command({ type: 'abortValueUpload', object: driver.begin() });
    expect(['a/1', 'a/2', 'a/01', 'a/1/1', 'b/1', 'm'].filter(isGarbage)).toEqual(['a/1']);
  });
});

describe('the identity of the store', () => {
  it('another marker makes the store unavailable while values are stored, until an operator adopts it', () => {
    driver.upload(VALUE);
    const upload = driver.begin();
    driver.setStore({ marker: 'other' });
    expect(driver.machine.values.store()).toMatchObject({ marker: 'm', available: false });
    driver.setStore({ marker: 'other', adopt: [] });
    expect(driver.machine.values.store()).toMatchObject({ marker: 'other', available: true });
    expect(commit(upload)).toEqual(UPLOAD_LOST);
  });

  it('a restored cluster writes to a new folder, and deletes in the old one only after it has adopted it', () => {
    driver.upload(VALUE);
    const kept = driver.upload(aValue(2));
    driver.submit(aHandlerJob(kept));
    const interrupted = driver.begin();
    restore();
    expect(driver.command({ type: 'beginValueUpload', sizeBytes: 1 })).toEqual(
      refused({ code: 'valueStoreUnavailable' }),
    );
    driver.setStore({ folder: 'b' });
    expect(commit(interrupted)).toEqual(UPLOAD_LOST);
    driver.nowMs += 10_000;
    release();
    driver.passRetention();
    expect(driver.has(VALUE)).toBe(false);
    expect(driver.dropped).toEqual([]);
    expect(isGarbage('a/1')).toBe(false);
    expect(usage().hasInheritedValues).toBe(true);

    const traces = { signsHash: '', lastObjects: [{ folder: 'a', objectId: 99 }] };
    driver.setStore({ folder: 'c', adopt: ['a', 'b'], traces });
    driver.passRetention();
    expect(['a/1', 'a/2', 'a/99', 'b/99'].filter(isGarbage)).toEqual(['a/1', 'a/99']);
    expect(usage().hasInheritedValues).toBe(false);
  });

  it('a group that restarts from one survivor gives up its folder, because it may have lost the latest ids', () => {
    driver.machine.beginNewGroup(driver.machine.appliedSlot + 100);
    driver.setStore({ folder: 'b' });
    expect(driver.begin()).toBe('b/1');
  });

  it('a value that is uploaded during a hold moves to the new folder, and outlasts the release', () => {
    driver.upload(VALUE);
    restore();
    driver.nowMs += 2 * KEEP_MS;
    driver.setStore({ folder: 'b' });
    driver.upload(VALUE);
    release();
    driver.idleFor(KEEP_MS - 1);
    expect(driver.machine.values.find(sha256)?.object).toBe('b/2');
    expect(driver.dropped).toEqual([]);
  });
});
