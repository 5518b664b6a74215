import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { heldFrom, OutputHold } from './output-holds.js';
import { cleanUp, temporaryFolder } from '../platform/process.spec-support.js';

afterEach(cleanUp);

describe('output is held for lossless readers', () => {
  let root: string;
  /** Simulates one second passing, by calling every periodic timer that was registered with `timers`. */
  let tick: () => void;
  const timers = {
    after: () => () => undefined,
    every: (_intervalMs: number, callback: () => void) => {
      const earlier = tick;
      tick = () => {
        earlier();
        callback();
      };
      return () => undefined;
    },
  };

  beforeEach(() => {
    root = join(temporaryFolder(), 'attempt');
    mkdirSync(root);
    tick = () => undefined;
  });

  test('from the position of the slowest reader', () => {
    expect(heldFrom(root, Date.now())).toBeUndefined();
    new OutputHold(root, 'c1/1', timers).advanceTo({ stdout: 5_000_000, stderr: 0 });
    new OutputHold(root, 'c2/1', timers).advanceTo({ stdout: 4_000_000, stderr: 90 });
    expect(heldFrom(root, Date.now())).toEqual({ stdout: 4_000_000, stderr: 0 });
  });

  test('for at most 10 s after a reader has disconnected', () => {
    const beforeMs = Date.now();
    new OutputHold(root, 'gone', timers).advanceTo({ stdout: 0, stderr: 0 });
    expect(heldFrom(root, beforeMs + 9_000)).toEqual({ stdout: 0, stderr: 0 });
    expect(heldFrom(root, Date.now() + 11_000)).toBeUndefined();
  });

  test('for at most 10 minutes for a stalled reader, until that reader continues', () => {
    const hold = new OutputHold(root, 'paused', timers);
    hold.advanceTo({ stdout: 0, stderr: 0 });
    const isRenewed = (): boolean => {
      for (const name of readdirSync(root)) rmSync(join(root, name));
      tick();
      return heldFrom(root, Date.now()) !== undefined;
    };
    for (let second = 1; second < 600; second += 1) tick();
    expect(isRenewed()).toBe(true);
    expect(isRenewed()).toBe(false);
    hold.advanceTo({ stdout: 10, stderr: 0 });
    expect(isRenewed()).toBe(true);
  });

  test('also when the reader is there before the attempt has its directory', () => {
    rmSync(root, { recursive: true });
    new OutputHold(root, 'early', timers).advanceTo({ stdout: 0, stderr: 0 });
    expect(heldFrom(root, Date.now())).toBeUndefined();
    mkdirSync(root);
    tick();
    expect(heldFrom(root, Date.now())).toEqual({ stdout: 0, stderr: 0 });
  });

  test('a save that fails is repeated by the timer only, because each try wakes the reader', () => {
    // A file can't replace a directory, so the save fails and leaves its temporary file, as it does on a full disk.
    const obstacle = join(root, 'reader.blocked');
    mkdirSync(obstacle);
    const hold = new OutputHold(root, 'blocked', timers);
    hold.advanceTo({ stdout: 6, stderr: 0 });
    for (const name of readdirSync(root)) rmSync(join(root, name), { recursive: true });

    hold.advanceTo({ stdout: 6, stderr: 0 });
    hold.caughtUp();
    expect(readdirSync(root)).toEqual([]);
    tick();
    expect(heldFrom(root, Date.now())).toEqual({ stdout: 6, stderr: 0 });
  });
});
