import { VirtualClock } from '@synod/testkit';
import { abortedError, clientError } from '../errors.js';
import { LargeCalls, type TurnOptions } from './large-calls.js';

const DEADLINE_MS = 30_000;
const MIB = 1024 * 1024;
const BUSY = { facts: { reason: 'CLIENT_BUSY' } };

let time: VirtualClock;
let large: LargeCalls;
let started: Map<string, { options: TurnOptions; succeed: () => void; fail: () => void }>;

function largeCalls(keepsOrder: boolean): LargeCalls {
  const busyError = () => clientError('unavailable', 'busy', BUSY.facts);
  return new LargeCalls({ time, deadlineMs: DEADLINE_MS, busyError }, { keepsOrder });
}

/** Resolves with the call's error, or with undefined if it succeeds. */
function call(name: string, sizeBytes: number, given: TurnOptions = {}): Promise<unknown> {
  const send = (options: TurnOptions) =>
    new Promise<void>((succeed, reject) => {
      started.set(name, { options, succeed, fail: () => reject(new Error(name)) });
    });
  return large.inTurn(sizeBytes, given, send).catch((error: unknown) => error);
}

async function end(name: string, how: 'succeed' | 'fail'): Promise<void> {
  started.get(name)?.[how]();
  await new Promise(setImmediate);
}

const startedNames = () => [...started.keys()].join('');

beforeEach(() => {
  time = new VirtualClock();
  started = new Map();
  large = largeCalls(false);
});

it('large calls start in their order, as earlier ones succeed or fail', async () => {
  for (const name of 'abcd') void call(name, MIB / 2);
  expect(startedNames()).toBe('ab');
  await end('b', 'succeed');
  expect(startedNames()).toBe('abc');
  await end('a', 'fail');
  expect(startedNames()).toBe('abcd');
});

it.each([
  [false, 'acb'],
  [true, 'abc'],
])('with keepsOrder %s, two large calls and a small one start in the order %s', async (keepsOrder, order) => {
  large = largeCalls(keepsOrder);
  void call('a', MIB);
  void call('b', MIB / 2);
  void call('c', 100);
  await end('a', 'succeed');
  expect(startedNames()).toBe(order);
});

it('the tries of a large call get time for the bytes in flight, up to a third of the deadline', () => {
  void call('a', 100);
  void call('b', 200_000);
  void call('c', 200_000);
  void call('d', 4 * MIB);
  expect([...started.values()].map(({ options }) => options.enoughMs)).toEqual([undefined, 3_000, 5_000, 10_000]);
});

it("a burst outlasts the client's default deadline while its calls succeed", async () => {
  for (const name of 'abcd') void call(name, MIB);
  for (const name of 'abc') {
    time.advance(DEADLINE_MS / 2);
    await end(name, 'succeed');
  }
  expect(started.get('d')?.options.deadlineMs).toBe(DEADLINE_MS);
});

it('a call that waits behind calls that fail gives up by the default deadline, and is never sent', async () => {
  const [, , last] = [...'abc'].map((name) => call(name, MIB));
  time.advance(DEADLINE_MS / 2);
  await end('a', 'fail');
  expect(started.get('b')?.options.deadlineMs).toBe(DEADLINE_MS / 2);
  time.advance(DEADLINE_MS / 2);
  expect(await last).toMatchObject(BUSY);
  await end('b', 'fail');
  expect(startedNames()).toBe('ab');
});

it("a call's own deadline includes its wait, even behind calls that succeed", async () => {
  const [, , last] = [...'abc'].map((name) => call(name, MIB, { deadlineMs: 10_000 }));
  time.advance(6_000);
  await end('a', 'succeed');
  expect(started.get('b')?.options.deadlineMs).toBe(4_000);
  time.advance(4_000);
  expect(await last).toMatchObject(BUSY);
});

it('a call that is aborted before its turn is never sent', async () => {
  const abort = new AbortController();
  void call('a', MIB);
  const early = call('b', MIB, { signal: abort.signal });
  abort.abort();
  const late = call('c', MIB, { signal: abort.signal });
  expect(await Promise.all([early, late])).toEqual([abortedError(abort.signal), abortedError(abort.signal)]);
  await end('a', 'succeed');
  expect(startedNames()).toBe('a');
});
