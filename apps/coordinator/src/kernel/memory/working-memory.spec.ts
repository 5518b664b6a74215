import { aWorkingMemory } from '../../testing/working-memory.spec-support.js';
import type { Release } from './working-memory.js';

const OPEN = new AbortController().signal;
const OVERLOADED = { facts: { code: 'overloaded' } };

const settled = () => new Promise((resolve) => setImmediate(resolve));

/** Working memory with room for requests of 100 bytes. */
function smallMemory() {
  const { clock, load: view, workingMemory: memory } = aWorkingMemory(1_600);
  const admitted = new Map<string, Release>();
  const enter = (name: string, bytes: number, signal = OPEN) =>
    memory.enter(bytes, { signal }).then((release) => admitted.set(name, release));
  const admittedNames = async () => {
    await settled();
    return [...admitted.keys()];
  };
  return { clock, view, memory, admitted, enter, admittedNames };
}

describe('the working memory for large requests', () => {
  it('admits requests in order as room becomes free, and one that exceeds all the room alone', async () => {
    const { admitted, enter, admittedNames } = smallMemory();
    void enter('first', 60);
    void enter('huge', 500);
    void enter('small', 10);
    expect(await admittedNames()).toEqual(['first']);
    admitted.get('first')?.();
    expect(await admittedNames()).toEqual(['first', 'huge']);
    admitted.get('huge')?.();
    expect(await admittedNames()).toEqual(['first', 'huge', 'small']);
  });

  it('lets the next request in when the one before it gives up', async () => {
    const { enter, admittedNames } = smallMemory();
    const caller = new AbortController();
    void enter('first', 60);
    const gone = enter('gone', 60, caller.signal);
    void enter('small', 10);
    caller.abort();
    await expect(gone).rejects.toMatchObject(OVERLOADED);
    expect(await admittedNames()).toEqual(['first', 'small']);
  });

  it('refuses a request that is already in memory while many wait', async () => {
    const { memory, enter } = smallMemory();
    void enter('first', 100);
    void enter('second', 401);
    await expect(memory.enterOrRefuse(1, { signal: OPEN })).rejects.toMatchObject(OVERLOADED);
  });

  it('refuses a request that has waited until its timeout', async () => {
    const { clock, memory, enter } = smallMemory();
    void enter('first', 100);
    const late = memory.enter(10, { signal: OPEN, timeoutMs: 5_000 });
    clock.advance(5_000);
    await expect(late).rejects.toMatchObject(OVERLOADED);
  });

  it('admits requests while checkpoints fail, until much is unwritten, and then refuses them with the cause', async () => {
    const { clock, view, memory, enter } = smallMemory();
    const failing = { facts: { code: 'checkpointFailing', cause: 'EIO' } };
    view.setback = { cause: 'EIO', postponedBytes: 10 };
    await enter('first', 10);
    view.setback = { cause: 'EIO', postponedBytes: 2 ** 30 };
    await expect(enter('second', 10)).rejects.toMatchObject(failing);

    view.setback = undefined;
    view.changedBytes = 2 ** 30;
    const waiting = enter('third', 10);
    view.setback = { cause: 'EIO', postponedBytes: 0 };
    clock.advance(100);
    await expect(waiting).rejects.toMatchObject(failing);
    expect(memory.isCheckpointBehind).toBe(false);
  });

  it.each(['changedBytes', 'pendingBytes'] as const)('admits nothing while %s is high', async (field) => {
    const { clock, view, enter, admittedNames } = smallMemory();
    view[field] = 2 ** 30;
    void enter('first', 10);
    clock.advance(1_000);
    expect(await admittedNames()).toEqual([]);
    view[field] = 0;
    clock.advance(1_000);
    expect(await admittedNames()).toEqual(['first']);
  });
});
