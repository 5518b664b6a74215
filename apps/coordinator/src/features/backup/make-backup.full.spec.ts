import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { encodeJobRecords } from '@synod/contracts';
import { systemClock } from '@synod/observability';
import { aFinishedJob, aSpec, quiet } from '../../testing/basics.spec-support.js';
import { openBackup } from './backup-content.js';
import { BackupDirectory } from './backup-directory.js';
import { backupName } from './backup-store.js';
import { backupParts, replacing } from './backups.spec-support.js';
import type { BackupParts } from './backups.spec-support.js';
import { makeBackup } from './make-backup.js';
import { verifyAsStream, verifyByRestoring } from './verify/verify-backup.js';

// This test runs from the source, so the program that reads backups back has to come from the build.
jest.mock('./verify/verifier-program.js', () => ({
  VERIFIER_PROGRAM: `${__dirname}/../../../../../dist/apps/coordinator/backup-verifier.cjs`,
}));

/** The size of message that every gRPC client accepts by default. */
const MAX_MESSAGE_BYTES = 4 * 2 ** 20;
const UNREADABLE = { reason: 'BACKUP_UNREADABLE' };

/** Makes a backup of a coordinator whose snapshot and history hold these parts. */
function backupOf({ header, stateChunks, historyBlocks }: BackupParts, passphrase = ''): AsyncGenerator<Buffer> {
  const snapshot = {
    info: { ...header, snapshotId: '', chunks: stateChunks.length },
    chunk: (index: number) => Promise.resolve({ index, data: stateChunks[index] as Buffer, checksum: 0 }),
    close: () => Promise.resolve(),
  };
  return makeBackup(
    {
      clusterId: header.clusterId,
      formerClusterIds: undefined,
      groupId: 0,
      version: header.version,
      clock: systemClock,
      readPoint: () => Promise.resolve(header.slot),
      waitForCheckpoint: () => Promise.resolve(),
      snapshots: { latest: () => Promise.resolve(snapshot) },
      history: () => Readable.from(historyBlocks.map((records, part) => ({ blocks: [{ slot: '1', part, records }] }))),
    },
    passphrase,
  );
}

async function collect(backup: AsyncIterable<Buffer>, pieces: Buffer[] = []): Promise<Buffer[]> {
  for await (const piece of backup) pieces.push(piece);
  return pieces;
}

describe('making a backup', () => {
  it('a block that is larger than a gRPC message goes out in pieces, under a passphrase of any characters', async () => {
    const passphrase = 'from\0a binary\nfile';
    const payload = randomBytes(3 * MAX_MESSAGE_BYTES).toString('base64');
    const job = aFinishedJob(1, { spec: aSpec({ task: { kind: 'handler', handler: 'h', payload } }) });
    const pieces = await collect(backupOf({ ...backupParts(), historyBlocks: [encodeJobRecords([job])] }, passphrase));
    expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThan(MAX_MESSAGE_BYTES);
    const summary = await verifyByRestoring(await openBackup(Readable.from(pieces), passphrase), systemClock);
    expect(summary).toMatchObject({ unfinishedJobs: 3, historyRecords: 1 });
  });

  it('a backup that fails its check ends with an error, and what went out before is no complete file', async () => {
    const pieces: Buffer[] = [];
    const backup = backupOf(backupParts(replacing('reports', 'exports')));
    await expect(collect(backup, pieces)).rejects.toMatchObject(UNREADABLE);
    await expect(verifyAsStream(await openBackup(Readable.from(pieces), ''))).rejects.toMatchObject({
      facts: { what: 'it ends too soon' },
    });
  });

  it('a backup with a record that can’t be decoded displaces no older one', async () => {
    const path = mkdtempSync(join(tmpdir(), 'synod-backups-'));
    try {
      const options = { path, clusterId: 'k1', coordinatorId: 'c1', keep: 1, keepForMs: undefined };
      const directory = new BackupDirectory(options, { clock: systemClock, agingClock: systemClock, logger: quiet });
      const { signal } = new AbortController();
      await directory.store(backupName('k1', 1_000), backupOf(backupParts()), signal);
      const unreadable = backupOf(backupParts(replacing('"reports"', '7')));
      await expect(directory.store(backupName('k1', 2_000), unreadable, signal)).rejects.toMatchObject(UNREADABLE);
      expect(readdirSync(path)).toEqual([backupName('k1', 1_000)]);
    } finally {
      rmSync(path, { recursive: true });
    }
  });
});
