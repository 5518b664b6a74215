import { EventEmitter } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Metadata } from '@grpc/grpc-js';
import { CallContext } from '@synod/rpc';
import { VirtualClock } from '@synod/testkit';
import { setCaller } from '../../api/access/caller.js';
import type { Caller } from '../../api/access/caller.js';
import { SMALL_VALUE_BYTES, STALL_MS, Transfers } from './transfers.js';

const LARGE = SMALL_VALUE_BYTES + 1;
const never = new Promise<void>(() => undefined);

let clock: VirtualClock;
let transfers: Transfers;

beforeEach(() => {
  clock = new VirtualClock();
  transfers = new Transfers({ clock, timers: clock }, () => undefined);
});

function callFrom(address: string): CallContext {
  const details = { cancelled: false, metadata: new Metadata(), getPeer: () => address, getDeadline: () => Infinity };
  const call = new CallContext(Object.assign(new EventEmitter(), details), () => undefined);
  setCaller(call, { principal: '', address } as Caller);
  return call;
}

/** Starts uploads whose caller sends nothing. Each resolves with its error. */
function stalledUploads(address: string, count: number): Promise<unknown>[] {
  return Array.from({ length: count }, () =>
    transfers.run('upload', LARGE, callFrom(address), (pace) => pace.waitFor(never)).catch((error: unknown) => error),
  );
}

const upload = (address: string, sizeBytes: number) =>
  transfers.run('upload', sizeBytes, callFrom(address), () => Promise.resolve('stored'));

test('one caller with many stalled uploads leaves room for others, and its excess is refused', async () => {
  const stalled = stalledUploads('slow', 100);
  await nextTurn();
  expect(await upload('other', LARGE)).toBe('stored');
  expect(await stalled.at(-1)).toMatchObject({ code: 'overloaded' });
});

test('a small value does not wait for large ones that take all their places', async () => {
  void [...stalledUploads('slow', 8), ...stalledUploads('slower', 8)];
  await nextTurn();
  const large = upload('other', LARGE);
  expect(await upload('other', SMALL_VALUE_BYTES)).toBe('stored');
  clock.advance(STALL_MS - 1);
  await expect(large).rejects.toMatchObject({ code: 'overloaded' });
});

test('a stalled transfer is dropped, which frees its place', async () => {
  const stalled = stalledUploads('slow', 8);
  await nextTurn();
  clock.advance(STALL_MS);
  expect(await Promise.all(stalled)).toMatchObject(stalled.map(() => ({ reason: 'TRANSFER_STALLED' })));
  expect(await upload('slow', LARGE)).toBe('stored');
});

test.each([
  ['is dropped if its caller only trickles', 1, 'TRANSFER_STALLED'],
  ['may take long if its caller keeps sending', 256 * 1024, 'done'],
])('a transfer %s', async (_what, chunkBytes, outcome) => {
  const transfer = transfers.run('upload', LARGE, callFrom('slow'), async (pace) => {
    for (let count = 0; count < 10; count += 1) {
      const arrived = pace.waitFor(nextTurn());
      clock.advance(STALL_MS / 3);
      await arrived;
      pace.moved(chunkBytes);
    }
    return 'done';
  });
  expect(await transfer.catch((error: { reason: string }) => error.reason)).toBe(outcome);
});
