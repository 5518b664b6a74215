import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mayMount, Volume } from '../../testing/volumes.spec-support.js';
import { recoverAtomically, restoreAtomically } from './unfinished.js';

(mayMount ? describe : describe.skip).each(['a mount point', 'a link to another volume'])('log/ is %s', (kind) => {
  let directory: string;
  let volumePath: string;
  let volume: Volume;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'synod-log-volume-'));
    volumePath = join(directory, kind === 'a mount point' ? 'log' : 'volume');
    volume = new Volume(volumePath, 1);
    mkdirSync(join(volumePath, 'lost+found'));
    if (kind !== 'a mount point') symlinkSync('volume', join(directory, 'log'));
  });

  afterEach(() => {
    volume.unmount();
    rmSync(directory, { recursive: true });
  });

  /** Fails if an earlier log is still there. */
  async function writeLog(text: string): Promise<void> {
    mkdirSync(join(directory, 'log', 'segments'));
    writeFileSync(join(directory, 'log', 'segments', '1'), text);
  }

  async function writeLogAndFail(): Promise<void> {
    await writeLog('half');
    throw new Error('interrupted');
  }

  const readLog = (folder: string) => readFileSync(join(folder, 'segments', '1'), 'utf8');

  it('a recovery writes the new log to the volume and keeps the old log, which a failed recovery puts back', async () => {
    await writeLog('old');
    await expect(recoverAtomically(directory, writeLogAndFail)).rejects.toThrow('interrupted');
    expect(readLog(volumePath)).toBe('old');

    await recoverAtomically(directory, () => writeLog('new'));
    expect(readLog(volumePath)).toBe('new');
    expect(readLog(join(directory, 'before-recovery-1', 'log'))).toBe('old');
  });

  it('a restore accepts the volume only while it is empty, and a failed restore leaves it empty', async () => {
    await expect(restoreAtomically(directory, writeLogAndFail)).rejects.toThrow('interrupted');
    expect(readdirSync(volumePath)).toEqual(['lost+found']);

    await restoreAtomically(directory, () => writeLog('restored'));
    await expect(restoreAtomically(directory, () => writeLog('again'))).rejects.toThrow('of an earlier coordinator');
    expect(readLog(volumePath)).toBe('restored');
  });
});
