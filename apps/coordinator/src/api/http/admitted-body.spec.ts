import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { settled } from '../../testing/basics.spec-support.js';
import { aWorkingMemory } from '../../testing/working-memory.spec-support.js';
import { admittedBody, TURN_MS } from './admitted-body.js';

const KIB = 1024;

/** A server with room for requests of 100 KiB, and for slow uploads of 400 KiB. */
function smallServer() {
  const { clock, load, workingMemory } = aWorkingMemory(1_600 * KIB);
  async function upload(announcedKib: number | 'chunked', sentKib: number) {
    const body = new PassThrough();
    const call = new AbortController();
    const headers =
      announcedKib === 'chunked'
        ? { 'transfer-encoding': 'chunked' }
        : { 'content-length': String(announcedKib * KIB) };
    const request = {
      admittedKib: undefined as number | undefined,
      answer: () => call.abort(),
      send: async (kib: number, isLast: boolean) => {
        body.write(Buffer.alloc(kib * KIB));
        if (isLast) body.end();
        await settled();
      },
    };
    void admittedBody({ workingMemory, timers: clock }, headers, body, () => call)
      .then(buffer)
      .then(({ length }) => (request.admittedKib = length / KIB));
    await request.send(sentKib, sentKib === announcedKib);
    return request;
  }
  const endTurn = async () => {
    clock.advance(TURN_MS);
    await settled();
  };
  return { load, upload, endTurn };
}

describe('the admission of a request body', () => {
  it('takes no room for a body that is only announced', async () => {
    const { upload } = smallServer();
    await upload(6_000, 1);
    await upload(6_000, 1);
    expect((await upload(20, 20)).admittedKib).toBe(20);
  });

  it('lets others pass a body that stalls, which waits again when it is complete', async () => {
    const { upload, endTurn } = smallServer();
    const slow = await upload(100, 50);
    const quick = await upload(20, 20);
    expect(quick.admittedKib).toBeUndefined();
    await endTurn();
    await slow.send(50, true);
    expect([quick.admittedKib, slow.admittedKib]).toEqual([20, undefined]);
    quick.answer();
    await settled();
    expect(slow.admittedKib).toBe(100);
  });

  it('lets no more bodies step aside than the slow uploads have room for', async () => {
    const { upload, endTurn } = smallServer();
    await upload(500, 400);
    await endTurn();
    await upload(500, 400);
    await endTurn();
    expect((await upload(20, 20)).admittedKib).toBeUndefined();
  });

  it('does not make a small chunked body wait', async () => {
    const { load, upload } = smallServer();
    load.changedBytes = 2 ** 30;
    const small = await upload('chunked', 1);
    await small.send(1, true);
    expect(small.admittedKib).toBe(2);
  });
});
