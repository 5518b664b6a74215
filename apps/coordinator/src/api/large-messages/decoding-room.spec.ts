import { DecodingRoom } from './decoding-room.js';

const MIB = 2 ** 20;
const call = { signal: new AbortController().signal };
const turn = () => new Promise((resolve) => setImmediate(resolve));

describe('the room for decoded requests', () => {
  it('makes a request wait until it fits, but never a small one', async () => {
    const room = new DecodingRoom(10 * MIB);
    const release = await room.enter(6 * MIB, call.signal);
    const work = jest.fn(() => 'large');
    const large = room.run(20 * MIB, call, work);
    expect(await room.run(1_000, call, () => 'small')).toBe('small');
    await turn();
    expect(work).not.toHaveBeenCalled();
    release();
    expect(await large).toBe('large');
  });

  it('is given back by a request that fails, and not kept for one whose caller has left', async () => {
    const room = new DecodingRoom(10 * MIB);
    await expect(room.run(10 * MIB, call, () => Promise.reject(new Error('invalid')))).rejects.toThrow('invalid');
    await room.enter(6 * MIB, call.signal);
    const caller = new AbortController();
    const left = room.enter(6 * MIB, caller.signal);
    const behind = room.run(MIB, call, () => 'done');
    caller.abort();
    await expect(left).rejects.toBeInstanceOf(Error);
    expect(await behind).toBe('done');
  });
});
