import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { systemClock } from '@synod/observability';
import { openBackup } from '../backup-content.js';
import type { BackupContent } from '../backup-content.js';
import { backupFile, backupParts, replacing } from '../backups.spec-support.js';
import type { BackupParts } from '../backups.spec-support.js';
import { verifyAsStream, verifyByRestoring } from './verify-backup.js';

const INTACT = backupParts();
const opened = (parts: BackupParts): Promise<BackupContent> => openBackup(backupFile(parts), '');

describe('verifying a backup', () => {
  it('an intact backup passes both checks, and its summary counts its jobs', async () => {
    await expect(verifyAsStream(await opened(INTACT))).resolves.toBeUndefined();
    await expect(verifyByRestoring(await opened(INTACT), systemClock)).resolves.toEqual({
      clusterId: 'k1',
      madeAtMs: 5,
      version: '0.2.0',
      slot: 1,
      stateHash: INTACT.header.stateHash,
      unfinishedJobs: 3,
      historyRecords: 2,
      lostJobRecords: 0,
      namedSecrets: 0,
    });
  });

  it('a backup that commit fc2a7088 made at feature level 12 passes both checks', async () => {
    const released = () => openBackup(createReadStream(join(__dirname, '../../../../testdata/level-12.backup')), '');
    await expect(verifyAsStream(await released())).resolves.toBeUndefined();
    await expect(verifyByRestoring(await released(), systemClock)).resolves.toMatchObject({
      stateHash: '2:b0b8a3374db8175e',
      unfinishedJobs: 3,
      historyRecords: 3,
    });
  });

  it('the summary says how many records of finished jobs the cluster had lost', async () => {
    const backup = await opened({ ...INTACT, header: { ...INTACT.header, lostJobRecords: 7 } });
    await expect(verifyByRestoring(backup, systemClock)).resolves.toMatchObject({ lostJobRecords: 7 });
  });

  it.each<[string, BackupParts, string]>([
    ['a changed value', backupParts(replacing('reports', 'exports')), 'its state hash is'],
    ['a value of the wrong type', backupParts(replacing('"reports"', '7')), 'record j/'],
    ['a record that is not JSON', backupParts(replacing('"reports"', '"')), 'invalid record'],
    ['a missing record', backupParts((records) => records.slice(0, -1)), 'instead of'],
    [
      'a chunk that holds no records',
      { ...INTACT, stateChunks: [...INTACT.stateChunks, Buffer.from([0, 9, 1])] },
      'holds no records',
    ],
    [
      'finished jobs that are not as declared',
      { ...INTACT, historyBlocks: [Buffer.from('\u0001[1,["x"]]')] },
      'no job records',
    ],
  ])('both checks refuse a backup with intact checksums and %s', async (_what, parts, cause) => {
    const refusal = { facts: { code: 'backupDamaged', what: expect.stringContaining(cause) as string } };
    await expect(verifyAsStream(await opened(parts))).rejects.toMatchObject(refusal);
    await expect(verifyByRestoring(await opened(parts), systemClock)).rejects.toMatchObject(refusal);
  });
});
