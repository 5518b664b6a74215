import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { VirtualClock } from '@synod/testkit';
import { quiet } from '../../testing/basics.spec-support.js';
import { BackupDirectory } from './backup-directory.js';
import { BackupEncoder } from './backup-file.js';
import { backupName, timeInName } from './backup-store.js';

const HOUR_MS = 3_600_000;
const START_MS = Date.UTC(2026, 11, 22, 2, 30);
const CLUSTER = 'synod-0123456789ab';

describe('a directory of backups', () => {
  let path = '';
  let clock = new VirtualClock(START_MS);
  let start: Buffer = Buffer.alloc(0);

  beforeEach(async () => {
    path = mkdtempSync(join(tmpdir(), 'synod-backups-'));
    clock = new VirtualClock(START_MS);
    ({ start } = await BackupEncoder.create(''));
  });
  afterEach(() => rmSync(path, { recursive: true }));

  const directoryOf = (keep: number, keepForMs?: number): BackupDirectory =>
    new BackupDirectory(
      { path, clusterId: CLUSTER, coordinatorId: 'c1', keep, keepForMs },
      { clock, agingClock: clock, logger: quiet },
    );
  const never = new AbortController().signal;
  const put = (directory: BackupDirectory, atMs = clock.wallMs()) =>
    directory.store(backupName(CLUSTER, atMs), of(start, Buffer.from('rest')), never);

  it('names start with the time, so they sort by age', () => {
    const name = backupName(CLUSTER, START_MS);
    expect(name).toBe('20261222T023000Z-synod-0123456789ab.backup');
    expect(timeInName(CLUSTER, name)).toBe(START_MS);
    expect(timeInName('synod-another', name)).toBeUndefined();
    expect(timeInName(CLUSTER, name.replace('1222', '1232'))).toBeUndefined();
  });

  it('stores a complete backup under its name, readable only by its owner', async () => {
    const directory = directoryOf(3);
    await expect(put(directory)).resolves.toBe(start.length + 4);
    const [name = ''] = readdirSync(path);
    expect(name).toBe(backupName(CLUSTER, START_MS));
    expect(statSync(join(path, name)).mode & 0o777).toBe(0o600);
    const backup = { name, madeAtMs: START_MS, sizeBytes: start.length + 4, durationMs: 0 };
    await expect(directory.newest()).resolves.toEqual(backup);
    await expect(directory.needsCopy(backup)).resolves.toBe(false);
    await expect(directory.needsCopy({ ...backup, sizeBytes: 7 })).resolves.toBe(true);
  });

  it.each([
    ['is restricted to its owner', 'by-hand.backup', 0o700],
    ['keeps its permissions if it holds unrelated files', 'dpkg.status', 0o755],
  ])('%s', async (_, name, mode) => {
    chmodSync(path, 0o755);
    writeFileSync(join(path, name), '');
    await put(directoryOf(3));
    expect(statSync(path).mode & 0o777).toBe(mode);
  });

  it('removes partial files after a failure, including those of an earlier process of this coordinator', async () => {
    const left = backupName(CLUSTER, START_MS - 1_000);
    for (const name of [`${left}.c1.part`, `${left}.c2.part`]) writeFileSync(join(path, name), start);
    const directory = directoryOf(3);
    const broken = directory.store(backupName(CLUSTER, START_MS), failing(start), never);
    await expect(broken).rejects.toThrow('the source is gone');
    const controller = new AbortController();
    controller.abort(new Error('too long'));
    const late = directory.store(backupName(CLUSTER, START_MS), of(start), controller.signal);
    await expect(late).rejects.toThrow('too long');
    // The temporary file of c2 stays, because that coordinator may still be writing it.
    expect(readdirSync(path)).toEqual([`${left}.c2.part`]);
  });

  it('keeps the newest backups, and deletes nothing that it did not create', async () => {
    const foreign = ['notes.txt', backupName('synod-another', START_MS), backupName(CLUSTER, START_MS - HOUR_MS)];
    for (const name of foreign) writeFileSync(join(path, name), 'not a backup of this cluster');
    const directory = directoryOf(2);
    for (let count = 0; count < 4; count += 1) {
      await put(directory);
      clock.advance(HOUR_MS);
    }
    const kept = [2, 3].map((hours) => backupName(CLUSTER, START_MS + hours * HOUR_MS));
    expect(readdirSync(path).sort()).toEqual([...foreign, ...kept].sort());
  });

  it('keeps a new backup beside those that a wrong clock has dated in the future', async () => {
    const directory = directoryOf(1);
    const names = [START_MS, START_MS + 1_000 * HOUR_MS].map((atMs) => backupName(CLUSTER, atMs));
    await put(directory, START_MS + 1_000 * HOUR_MS);
    await put(directory);
    expect(readdirSync(path).sort()).toEqual(names);
    expect((await directory.newest())?.madeAtMs).toBe(START_MS);
  });

  it('deletes by age, too, but never the last good one', async () => {
    const directory = directoryOf(10, 2 * HOUR_MS);
    await put(directory);
    await put(directory, START_MS + HOUR_MS);
    clock.advance(30 * HOUR_MS);
    // Add a third backup that is already old. All three are then past the age limit, and only the newest must be kept.
    await put(directory, START_MS + 2 * HOUR_MS);
    expect(readdirSync(path)).toEqual([backupName(CLUSTER, START_MS + 2 * HOUR_MS)]);
    const damaged = backupName(CLUSTER, START_MS + 3 * HOUR_MS);
    writeFileSync(join(path, damaged), '');
    await put(directory, START_MS + HOUR_MS);
    expect(readdirSync(path)).toEqual([backupName(CLUSTER, START_MS + 2 * HOUR_MS), damaged]);
  });

  it('says what to do when it is gone', async () => {
    const gone = new BackupDirectory(
      { path: join(path, 'gone'), clusterId: CLUSTER, coordinatorId: 'c1', keep: 1, keepForMs: undefined },
      { clock, agingClock: clock, logger: quiet },
    );
    await expect(put(gone)).rejects.toThrow(/can't take the backup \(ENOENT.*check that it exists/);
  });

  it('serves its backups and no other files', async () => {
    const directory = directoryOf(3);
    await put(directory);
    const chunks: Uint8Array[] = [];
    for await (const chunk of (await directory.read(backupName(CLUSTER, START_MS))) ?? []) chunks.push(chunk);
    expect(Buffer.concat(chunks)).toEqual(readFileSync(join(path, backupName(CLUSTER, START_MS))));
    writeFileSync(join(path, 'secret'), 'x');
    for (const name of ['secret', '../passwd', backupName(CLUSTER, 0)]) {
      await expect(directory.read(name)).resolves.toBeUndefined();
    }
  });
});

async function* of(...chunks: readonly Buffer[]): AsyncGenerator<Buffer> {
  yield* chunks;
}

async function* failing(chunk: Buffer): AsyncGenerator<Buffer> {
  yield chunk;
  throw new Error('the source is gone');
}
