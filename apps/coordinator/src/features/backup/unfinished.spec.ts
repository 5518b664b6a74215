import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { codeOf } from '../../testing/basics.spec-support.js';
import { recoverAtomically, restoreAtomically, undoUnfinished } from './unfinished.js';

describe('a directory in which a new group is being created', () => {
  let root: string;
  let directory: string;
  /** A copy of the data directory, as a killed process would have left it. */
  let killed: string;

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'synod-unfinished-'));
    directory = join(root, 'data');
    killed = join(root, 'killed');
  });

  afterEach(() => rmSync(root, { recursive: true }));

  const write = (name: string, text: string): void => {
    mkdirSync(join(directory, name), { recursive: true });
    writeFileSync(join(directory, name, 'data'), text);
  };
  const read = (...path: string[]): string => readFileSync(join(...path, 'data'), 'utf8');
  const namesIn = (path: string): string[] => readdirSync(path).filter((name) => name !== 'lock');
  const writeLogAndDie = (): Promise<void> => {
    write('log', 'new');
    cpSync(directory, killed, { recursive: true });
    return Promise.resolve();
  };

  it('is rolled back after a killed recovery, and keeps the former files after a completed recovery', async () => {
    for (const name of ['log', 'image', 'history']) write(name, 'old');
    await recoverAtomically(directory, writeLogAndDie);
    expect(await undoUnfinished(killed, false)).toBe('recovery');
    expect(namesIn(killed).map((name) => `${name} ${read(killed, name)}`)).toEqual([
      'history old',
      'image old',
      'log old',
    ]);
    expect(await undoUnfinished(directory, false)).toBeUndefined();
    expect([read(directory, 'log'), read(directory, 'before-recovery-1', 'log')]).toEqual(['new', 'old']);
  });

  it('has no new log after a killed recovery of a member that had lost its log', async () => {
    write('image', 'old');
    await recoverAtomically(directory, writeLogAndDie);
    await undoUnfinished(killed, false);
    expect([namesIn(join(killed, 'log')), read(killed, 'image')]).toEqual([[], 'old']);
  });

  it('is as before when the work fails', async () => {
    write('log', 'old');
    const failing = () => writeLogAndDie().then(() => Promise.reject(new Error('no room')));
    await expect(recoverAtomically(directory, failing)).rejects.toThrow('no room');
    expect([namesIn(directory), read(directory, 'log')]).toEqual([['log'], 'old']);
  });

  it('after a restore was killed refuses other starts, and deletes nothing for them, until a restore completes', async () => {
    await restoreAtomically(directory, writeLogAndDie);
    const otherStart = () => undoUnfinished(killed, false).catch(codeOf);
    expect([await otherStart(), read(killed, 'log')]).toEqual(['invalidCombination', 'new']);
    expect([await undoUnfinished(killed, true), namesIn(killed)]).toEqual(['restore', ['unfinished.json']]);
    await expect(restoreAtomically(killed, () => Promise.reject(new Error('cut short')))).rejects.toThrow('cut short');
    expect(await otherStart()).toBe('invalidCombination');
    await restoreAtomically(killed, () => Promise.resolve());
    expect(await otherStart()).toBeUndefined();
  });

  it('keeps the files of a coordinator that started there while a restore waited for its backup', async () => {
    write('log', 'of another');
    expect(await restoreAtomically(directory, writeLogAndDie).catch(codeOf)).toBe('invalidCombination');
    expect([namesIn(directory), read(directory, 'log')]).toEqual([['log'], 'of another']);
  });

  it('is left alone by a second start while the first still works', async () => {
    await restoreAtomically(directory, async () => {
      write('log', 'new');
      expect(await undoUnfinished(directory, true).catch(codeOf)).toBe('directoryLocked');
    });
    expect(read(directory, 'log')).toBe('new');
  });
});
