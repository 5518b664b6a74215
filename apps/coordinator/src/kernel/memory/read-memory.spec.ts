import { settled } from '../../testing/basics.spec-support.js';
import { aWorkingMemory } from '../../testing/working-memory.spec-support.js';
import { LARGE_READ_BYTES } from './read-memory.js';

const MIB = 2 ** 20;

/** Returns a function that begins reads, which together have room for 4 MiB. */
function smallRoom() {
  const { workingMemory } = aWorkingMemory(40 * MIB);
  return (expectedBytes = 0) => {
    const call = new AbortController();
    return { memory: workingMemory.beginRead(() => call, expectedBytes), end: () => call.abort() };
  };
}

describe('the working memory for reads', () => {
  it('makes a large read wait until another call has ended, and never a small one', async () => {
    const begin = smallRoom();
    const first = begin();
    await first.memory.count(4 * MIB);
    const admitted = jest.fn();
    void begin().memory.count(MIB).then(admitted);
    expect(await begin().memory.count(LARGE_READ_BYTES - 1)).toBe(true);
    await settled();
    expect(admitted).not.toHaveBeenCalled();
    first.end();
    await settled();
    expect(admitted).toHaveBeenCalled();
  });

  it('refuses a large read when the waiting ones hold too much', async () => {
    const begin = smallRoom();
    await begin().memory.count(4 * MIB);
    void begin().memory.count(17 * MIB);
    await expect(begin().memory.count(MIB)).rejects.toMatchObject({ facts: { code: 'overloaded' } });
  });

  it('ends a search beyond its expected size while others wait, and then keeps only the room of the reply', async () => {
    const begin = smallRoom();
    const { memory } = begin(2 * MIB);
    await memory.count(MIB / 2);
    const waiting = begin().memory.count(3 * MIB);
    expect([await memory.count(MIB), await memory.count(MIB)]).toEqual([true, false]);
    memory.keepOnly(MIB / 2);
    expect(await waiting).toBe(true);
  });
});
