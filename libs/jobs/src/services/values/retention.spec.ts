import { Driver } from '../../testing/machine.spec-support.js';
import { aHandlerJob, aValue, KEEP_MS, ValueDriver } from './values.spec-support.js';

const VALUE = aValue(1);
const DAY_MS = 86_400_000;
const TRACES = { signsHash: 'signs', lastObjects: [{ folder: 'a', objectId: 5 }] };

let driver: ValueDriver;

beforeEach(() => {
  driver = new ValueDriver();
  driver.upload(VALUE);
});

const isGarbage = (object: string) => driver.machine.values.isGarbage(object);
const adopt = () => driver.setStore({ adopt: ['a'], traces: TRACES });

function recover(folder = 'b'): void {
  driver.machine.beginNewGroup(driver.machine.appliedSlot + 100);
  driver.setStore({ folder });
}

function expectGarbageAfter(object: string, durationMs: number): void {
  driver.idleFor(durationMs - 1);
  expect(isGarbage(object)).toBe(false);
  driver.idleFor(1);
  expect(isGarbage(object)).toBe(true);
}

describe('the clock of values', () => {
  it.each([KEEP_MS, 8 * DAY_MS])('a value does not age when the time jumps ahead by %d ms', (jumpMs) => {
    driver.pass(1_000);
    driver.pass(jumpMs);
    driver.setStore();
    expectGarbageAfter('a/1', KEEP_MS - 1_000);
  });

  it.each([8, -8])('a value does not age when the time is reset by %d days and back', (days) => {
    driver.pass(10 * DAY_MS);
    for (const stepMs of [days * DAY_MS, -days * DAY_MS]) {
      driver.nowMs += stepMs;
      driver.command({ type: 'resetTime' });
    }
    expectGarbageAfter('a/1', KEEP_MS);
  });

  it('an idle cluster whose values are all in use needs no log entries', () => {
    driver.submit(aHandlerJob(VALUE));
    expect(driver.machine.nextDueMs).toBeUndefined();
  });

  it('a log of level 14 still expires a value in one step', () => {
    const old = new Driver();
    old.raiseLevel(14);
    const settings = { marker: 'm', available: true, budgetBytes: 2 ** 30, keepForMs: KEEP_MS, folder: 'a' };
    old.command({ type: 'setValueStore', ...settings });
    old.command({ type: 'beginValueUpload', sizeBytes: 1 });
    old.command({ type: 'commitValue', object: 'a/1', sha256: VALUE.sha256 });
    expect(old.machine.nextDueMs).toBe(old.nowMs + KEEP_MS);
    old.nowMs += KEEP_MS;
    old.command({ type: 'advanceTime' });
    expect(old.machine.values.isGarbage('a/1')).toBe(true);
  });
});

describe('adopted folders', () => {
  it.each([20_000, 30 * DAY_MS])('a backup that is %d ms old keeps newer objects for the whole retention', (ageMs) => {
    driver.machine.beginNewGroup(driver.machine.appliedSlot + 100, driver.nowMs);
    driver.nowMs += ageMs;
    driver.setStore({ folder: 'b' });
    adopt();
    driver.command({ type: 'release', decidedAtMs: driver.nowMs });
    expectGarbageAfter('a/5', KEEP_MS);
  });

  it('the object of a value that expires soon after the adoption stays for the whole retention', () => {
    recover();
    driver.idleFor(KEEP_MS - 1);
    adopt();
    expectGarbageAfter('a/1', KEEP_MS);
    expect(driver.dropped).toEqual([]);
  });

  it('neither a jump of the time nor new settings shorten the retention of adopted folders', () => {
    recover();
    adopt();
    driver.pass(8 * DAY_MS);
    driver.setStore();
    expectGarbageAfter('a/5', KEEP_MS);
  });

  it('an object that was written after the adoption gets a retention of its own', () => {
    recover();
    adopt();
    driver.passRetention();
    expect(isGarbage('a/6')).toBe(false);
    driver.command({ type: 'reviseAdoption', traces: { ...TRACES, lastObjects: [{ folder: 'a', objectId: 6 }] } });
    expect(isGarbage('a/5')).toBe(false);
    expectGarbageAfter('a/6', KEEP_MS);
  });

  it.each([
    ['another recovery', () => recover('c')],
    ['giving the folders up', () => driver.command({ type: 'reviseAdoption' })],
    ['an adoption without traces', () => driver.setStore({ adopt: ['a'] })],
  ])('nothing in a formerly adopted folder is garbage after %s', (_what, change) => {
    recover();
    adopt();
    change();
    driver.passRetention();
    expect(isGarbage('a/5')).toBe(false);
  });
});

it('a census finds the values that a listing lacks, even if another folder has an object with the same id', () => {
  driver.upload(aValue(2));
  const census = driver.machine.values.startCensus();
  for (const object of ['other/1', 'a/2', 'a/3', 'a/notes.txt']) census.noteListed(object);
  expect([...census.unlisted()].flat()).toEqual([{ sha256: VALUE.sha256, object: 'a/1', isUsed: false }]);
});
