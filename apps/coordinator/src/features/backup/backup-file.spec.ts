import { BackupEncoder, decodeBackup } from './backup-file.js';
import type { BackupHeader, BackupChunk } from './backup-file.js';

const header: BackupHeader = {
  formatVersion: 1,
  clusterId: 'k',
  groupId: 0,
  slot: 7,
  stateHash: '2:00',
  records: 1,
  madeAtMs: 5,
  version: '1',
};
const CHUNKS: readonly BackupChunk[] = [
  { kind: 'header', header },
  { kind: 'state', data: Buffer.from('state '.repeat(1_000)) },
  { kind: 'history', slot: 2 ** 40, part: 3, data: Buffer.from('finished') },
];

async function written(passphrase: string, chunks = CHUNKS, removals?: Buffer): Promise<Buffer> {
  const encoder = await BackupEncoder.create(passphrase);
  const pieces = [encoder.start];
  for (const chunk of chunks) pieces.push(await encoder.chunk(chunk));
  return Buffer.concat([...pieces, await encoder.end(removals)]);
}

/** Decodes a backup that arrives a few bytes at a time, as from a slow pipe. */
async function read(bytes: Buffer, passphrase = ''): Promise<object[]> {
  async function* pieces(): AsyncGenerator<Buffer> {
    for (let at = 0; at < bytes.length; at += 13) yield await Promise.resolve(bytes.subarray(at, at + 13));
  }
  const chunks: object[] = [];
  for await (const chunk of decodeBackup(pieces(), passphrase)) chunks.push(chunk);
  return chunks;
}

describe('a backup file', () => {
  it.each(['', 'a passphrase'])('is read as it was written, with the key "%s"', async (passphrase) => {
    expect(await read(await written(passphrase), passphrase)).toEqual(CHUNKS);
  });

  it('ends with what the history knows about the jobs that it has dropped', async () => {
    const data = Buffer.from('[["all",{"completeFromMs":5}]]');
    expect(await read(await written('', CHUNKS, data))).toEqual([...CHUNKS, { kind: 'removals', data }]);
  });

  it('shows nothing of what it holds when it is encrypted', async () => {
    const bytes = await written('a passphrase', [{ kind: 'header', header: { ...header, clusterId: 'visible' } }]);
    expect(bytes.includes('visible')).toBe(false);
    await expect(read(bytes)).rejects.toMatchObject({ facts: { code: 'backupKeyWrong' } });
    await expect(read(bytes, 'another')).rejects.toMatchObject({ facts: { code: 'backupKeyWrong' } });
  });

  it('that is cut short anywhere is refused', async () => {
    const bytes = await written('');
    for (let at = 0; at < bytes.length; at += 1) {
      await expect(read(bytes.subarray(0, at))).rejects.toMatchObject({ facts: { code: 'backupDamaged' } });
    }
  });

  it('may be followed by padding, but not by a second backup', async () => {
    const bytes = await written('');
    expect(await read(Buffer.concat([bytes, Buffer.alloc(512)]))).toEqual(await read(bytes));
    await expect(read(Buffer.concat([bytes, bytes]))).rejects.toThrow(`head -c ${bytes.length}\``);
  });

  it('that was changed is refused', async () => {
    for (const key of ['', 'a passphrase']) {
      const bytes = await written(key);
      // Flip a bit in the last frame, which holds the chunk count and the digest.
      bytes.writeUInt8(bytes.readUInt8(bytes.length - 20) ^ 1, bytes.length - 20);
      await expect(read(bytes, key)).rejects.toMatchObject({ facts: { code: 'backupDamaged' } });
    }
  });

  it('with another format or a later version is refused with the reason', async () => {
    await expect(read(Buffer.from('{"jobs": []}'.repeat(9)))).rejects.toThrow('does not begin as a backup does');
    const later = await written('', [{ kind: 'header', header: { ...header, formatVersion: 2 } }]);
    await expect(read(later)).rejects.toThrow('format version 2, and this program reads 1');
  });
});
