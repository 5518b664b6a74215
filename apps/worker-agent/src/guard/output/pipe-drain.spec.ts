import { PassThrough } from 'node:stream';
import { setImmediate as turnOfEventLoop } from 'node:timers/promises';
import { VirtualClock } from '@synod/testkit';
import { drainPipe } from './pipe-drain.js';

/**
 * A fake output pipe that a job's background process keeps open. Normally such a pipe is handed to a `cat` process that
 * discards its data. This fake has no file descriptor to hand over, so the code under test closes it instead.
 */
class HeldPipe {
  readonly source = new PassThrough();
  readonly time = new VirtualClock();
  read = '';

  constructor() {
    this.source.on('data', (chunk: Buffer) => (this.read += chunk.toString()));
  }

  /** Calls `act` and then advances the clock by 200 ms, `checks` times. */
  async pass(checks: number, act: () => unknown = () => undefined): Promise<void> {
    for (let check = 0; check < checks; check += 1) {
      act();
      await turnOfEventLoop();
      this.time.advance(200);
      await turnOfEventLoop();
    }
  }
}

describe('a pipe whose attempt has ended', () => {
  test('is closed when nothing comes, and leaves no timer', async () => {
    const pipe = new HeldPipe();
    drainPipe(pipe.source, pipe.time);
    await pipe.pass(1);
    expect([pipe.source.destroyed, pipe.time.step()]).toEqual([true, false]);
  });

  test('is read for a second while a daemon keeps writing', async () => {
    const pipe = new HeldPipe();
    drainPipe(pipe.source, pipe.time);
    await pipe.pass(5, () => pipe.source.write('x'));
    expect([pipe.source.destroyed, pipe.read]).toEqual([true, 'xxxxx']);
  });

  test('is read to its end even if the disk takes a minute for each chunk', async () => {
    const pipe = new HeldPipe();
    pipe.source.on('data', () => pipe.source.pause());
    pipe.source.write('a');
    await turnOfEventLoop();
    drainPipe(pipe.source, pipe.time);
    for (const part of ['b', 'c']) {
      pipe.source.write(part);
      await pipe.pass(300);
      pipe.source.resume();
      await turnOfEventLoop();
    }
    expect([pipe.source.destroyed, pipe.read]).toEqual([false, 'abc']);
    pipe.source.resume();
    await pipe.pass(2);
    expect(pipe.source.destroyed).toBe(true);
  });

  test('is not mistaken for empty by a guard that was frozen before it could read', async () => {
    const pipe = new HeldPipe();
    drainPipe(pipe.source, pipe.time);
    pipe.time.advance(200);
    pipe.source.write('last words');
    await turnOfEventLoop();
    expect([pipe.source.destroyed, pipe.read]).toEqual([false, 'last words']);
  });

  test('is closed when more came than a pipe holds, however often the disk made it wait', async () => {
    const pipe = new HeldPipe();
    drainPipe(pipe.source, pipe.time);
    await pipe.pass(16, () => pipe.source.pause().resume().write('x'.repeat(65_536)));
    expect([pipe.source.destroyed, pipe.read.length]).toEqual([true, 2 ** 20]);
  });
});
