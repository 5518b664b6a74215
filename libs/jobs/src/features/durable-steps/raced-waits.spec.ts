import { aResult, aSleep, entriesOf } from './journals.spec-support.js';
import { SelectDriver } from './select/select.spec-support.js';

const STOP = { kind: 'signal', name: 'stop', timeoutMs: 0, prompt: '' } as const;
const RECEIVE = { kind: 'receive', name: 'stop', topics: [], max: 1 } as const;
const WITHDRAWN = { kind: 'withdrawn', name: 'stop' } as const;

function racing(wait: Parameters<SelectDriver['tries']>[0]): SelectDriver {
  const driver = new SelectDriver();
  driver.writesBeside('stop', wait);
  return driver;
}

it('a step that names the open wait comes first, even if the signal has overtaken its write', () => {
  const driver = racing(STOP);
  driver.give('stop');
  driver.writesBeside('stop', aResult('pack'));
  expect(entriesOf(driver, driver.caller)).toEqual(['pack succeeded', 'stop succeeded']);
});

it('a repeated write of a step leaves the wait before the entries that have followed', () => {
  const driver = racing(STOP);
  driver.writesBeside('stop', aResult('pack'));
  driver.give('stop');
  driver.writes(aResult('unpack'));
  driver.writesBeside('stop', aResult('pack'));
  expect(entriesOf(driver, driver.caller)).toEqual(['pack succeeded', 'stop succeeded', 'unpack succeeded']);
});

it.each([
  [999, ['pack succeeded', 'stop waiting']],
  [1_000, ['stop succeeded', 'pack succeeded']],
])('a step that names no open wait is ordered by whether the sleep of 1 s is over after %i ms', (passedMs, entries) => {
  const driver = racing(aSleep('stop', 1_000));
  driver.advance(passedMs);
  driver.writes(aResult('pack'));
  expect(entriesOf(driver, driver.caller)).toEqual(entries);
});

it('a wait that was not raced keeps its place', () => {
  const driver = new SelectDriver();
  driver.writes(STOP, aResult('pack'));
  expect(entriesOf(driver, driver.caller)).toEqual(['stop waiting', 'pack succeeded']);
});

it.each([
  [false, ['pack succeeded']],
  [true, ['stop failed', 'pack succeeded']],
])('a retry keeps a rejection that has won only if the handler has gone on from it: %s', (hasGoneOn, entries) => {
  const driver = racing(STOP);
  driver.give('stop', { rejected: true });
  driver.writes(aResult('pack'));
  if (hasGoneOn) driver.writes({ kind: 'caught', name: 'stop' });
  driver.ends('failed');
  driver.retry(driver.caller);
  expect(entriesOf(driver, driver.caller)).toEqual(entries);
});

it('a withdrawn wait leaves its signal for the next round', () => {
  const driver = racing(STOP);
  driver.give('stop', { data: '7' });
  driver.writes(WITHDRAWN, WITHDRAWN);
  driver.ends('failed', { restarted: true });
  driver.writes(STOP);
  expect(driver.entry('stop')).toMatchObject({ state: 'succeeded', value: '7' });
});

it('a withdrawn wait returns its message to the mailbox', () => {
  const driver = racing(RECEIVE);
  driver.send('stop');
  driver.writesBeside('stop', RECEIVE);
  driver.writes(WITHDRAWN);
  expect(driver.job(driver.caller).journal).toMatchObject({ entries: [], mailbox: [{ topic: 'stop' }] });
});
