import { createCipheriv, createDecipheriv, createHash, randomBytes, scrypt } from 'node:crypto';
import type { Hash } from 'node:crypto';
import { promisify } from 'node:util';
import { assert, BACKUP_MAGIC, TypedError } from '@synod/base';
import { MAX_SNAPSHOT_CHUNK_BYTES } from '@synod/storage';
import { compressFrame, decompressFrame } from './frame-compression.js';

// A backup file consists of an 8-byte magic number, a 16-byte salt, and frames. A frame is a 4-byte length followed by
// one separately compressed chunk. With a passphrase, each frame is also encrypted, and its index in the file is
// authenticated. The last frame holds the number of chunks before it and their digest,
// what the history knows about the jobs that it has dropped, and the keys of the named secrets.

/** Identifies the cluster and the state that a backup was taken from. */
export interface BackupHeader {
  readonly formatVersion: number;
  readonly clusterId: string;
  /** The ids of earlier clusters that this cluster replaced through a restore or recovery. */
  readonly formerClusterIds?: readonly string[] | undefined;
  readonly groupId: number;
  readonly slot: number;
  readonly stateHash: string;
  readonly records: number;
  readonly madeAtMs: number;
  /** About how many finished jobs the backup lacks, because the cluster had lost their records. Absent if none. */
  readonly lostJobRecords?: number | undefined;
  /** The version of Synod that created the backup. */
  readonly version: string;
}

/**
 * One piece of a backup file. A `state` chunk holds part of the cluster's state, in the format used for snapshots. A
 * `history` chunk holds a block of finished jobs.
 */
export type BackupChunk =
  | { readonly kind: 'header'; readonly header: BackupHeader }
  | { readonly kind: 'state'; readonly data: Uint8Array }
  | { readonly kind: 'history'; readonly slot: number; readonly part: number; readonly data: Uint8Array };

/** What the history knew about the jobs that it had dropped. It follows the last chunk, except in backups of 0.2. */
export interface BackupRemovals {
  readonly kind: 'removals';
  readonly data: Uint8Array;
}

/** The keys of the named secrets, as the text of a key file. They follow the last chunk if there are such secrets. */
export interface BackupSecretsKeys {
  readonly kind: 'secretsKeys';
  readonly text: string;
}

/** The content of the last frame. */
interface BackupEnd {
  readonly parts: number;
  readonly digest: string;
  readonly removals?: string;
  readonly secretsKeys?: string;
}

export const BACKUP_FORMAT_VERSION = 1;
const PLAIN = Buffer.from(BACKUP_MAGIC.plain);
const ENCRYPTED = Buffer.from(BACKUP_MAGIC.encrypted);
/** How many leading bytes are needed to recognize a backup file. */
export const BACKUP_START_BYTES = PLAIN.length;
const SALT_BYTES = 16;
const TAG_BYTES = 16;
const KEY_BYTES = 32;
/** A history chunk starts with the slot (8 bytes) and the part (4) of its block. */
const BLOCK_KEY_BYTES = 12;
/**
 * The most content in one frame: a byte for the kind, and the largest chunk of a snapshot or a block of the same size.
 * The writer refuses more, and the reader takes more for damage. Earlier versions didn't bound the size of a record,
 * so their backups may have chunks of hundreds of MiB.
 */
const MAX_CONTENT_BYTES = 1 + BLOCK_KEY_BYTES + MAX_SNAPSHOT_CHUNK_BYTES;
/** The largest frame in a file. Compression and encryption add far less than a hundredth to content of that size. */
const MAX_FRAME_BYTES = Math.ceil(MAX_CONTENT_BYTES * 1.01);
const KINDS = ['header', 'state', 'history', 'end'] as const;

const deriveKey = promisify<string, Buffer, number, Buffer>(scrypt);

export function beginsAsBackup(start: Buffer): boolean {
  return start.equals(PLAIN) || start.equals(ENCRYPTED);
}

export type BackupFacts =
  | { readonly code: 'backupDamaged'; readonly what: string }
  | { readonly code: 'backupChunkTooLarge'; readonly bytes: number }
  | { readonly code: 'backupKeyWrong' }
  | { readonly code: 'backupFormatUnsupported'; readonly formatVersion: number };

export class BackupError extends TypedError<BackupFacts> {}

export function damaged(what: string): BackupError {
  return new BackupError(
    { code: 'backupDamaged', what },
    `the backup is damaged or cut short (${what}): use another copy of it, or an older backup`,
  );
}

/**
 * Produces the bytes of a backup file. The caller writes, in this order: the bytes in `start`, the encoded header
 * chunk, the other encoded chunks, and the result of `end()`.
 */
export class BackupEncoder {
  private index = 0;
  private readonly digest: Hash = createHash('sha256');

  private constructor(
    /** The first bytes of the file: the magic number and the salt. */
    readonly start: Buffer,
    private readonly key: Buffer | undefined,
  ) {}

  /**
   * Creates an encoder that encrypts the backup with `passphrase`. With an empty passphrase, the backup is not
   * encrypted.
   */
  static async create(passphrase: string): Promise<BackupEncoder> {
    const salt = randomBytes(SALT_BYTES);
    if (passphrase === '') return new BackupEncoder(Buffer.concat([PLAIN, salt]), undefined);
    return new BackupEncoder(Buffer.concat([ENCRYPTED, salt]), await deriveKey(passphrase, salt, KEY_BYTES));
  }

  chunk(chunk: BackupChunk): Promise<Buffer> {
    if (chunk.kind === 'header') return this.frame('header', Buffer.from(JSON.stringify(chunk.header)));
    if (chunk.kind === 'state') return this.frame('state', chunk.data);
    const blockKey = Buffer.alloc(BLOCK_KEY_BYTES);
    blockKey.writeBigUInt64BE(BigInt(chunk.slot));
    blockKey.writeUInt32BE(chunk.part, 8);
    return this.frame('history', Buffer.concat([blockKey, chunk.data]));
  }

  end(removals?: Uint8Array, secretsKeys?: string): Promise<Buffer> {
    assert(secretsKeys === undefined || this.key !== undefined, 'only an encrypted backup holds keys');
    const digest = this.digest.copy().digest('hex');
    const end = { parts: this.index, digest, removals: removals && Buffer.from(removals).toString(), secretsKeys };
    return this.frame('end', Buffer.from(JSON.stringify(end)));
  }

  private async frame(kind: (typeof KINDS)[number], data: Uint8Array): Promise<Buffer> {
    if (1 + data.length > MAX_CONTENT_BYTES) {
      const message = `a ${kind} chunk has ${data.length} bytes, which is more than a backup can hold: report this`;
      throw new BackupError({ code: 'backupChunkTooLarge', bytes: data.length }, message);
    }
    const content = Buffer.concat([Buffer.from([KINDS.indexOf(kind)]), data]);
    this.digest.update(content);
    const index = this.index++;
    const packed = await compressFrame(content);
    const sealed = this.key === undefined ? packed : encrypt(this.key, index, packed);
    const head = Buffer.alloc(4);
    head.writeUInt32BE(sealed.length);
    return Buffer.concat([head, sealed]);
  }
}

/**
 * Decodes a backup file into its chunks. The source may deliver bytes in pieces of any size. Throws {@link
 * BackupError}; the chunks yielded before the error are intact.
 */
export async function* decodeBackup(
  source: AsyncIterable<Uint8Array>,
  passphrase: string,
): AsyncGenerator<BackupChunk | BackupRemovals | BackupSecretsKeys> {
  const bytes = new ByteReader(source);
  const magic = await bytes.take(PLAIN.length);
  const salt = await bytes.take(SALT_BYTES);
  const isEncrypted = magic.equals(ENCRYPTED);
  if (!beginsAsBackup(magic)) throw damaged('it does not begin as a backup does');
  if (isEncrypted && passphrase === '') throw keyWrong('no key is set');
  const key = isEncrypted ? await deriveKey(passphrase, salt, KEY_BYTES) : undefined;
  const digest = createHash('sha256');
  for (let index = 0; ; index += 1) {
    const length = (await bytes.take(4)).readUInt32BE();
    if (length > MAX_FRAME_BYTES) throw damaged(`chunk ${index}`);
    const content = await open(await bytes.take(length), key, index);
    const kind = KINDS[content[0] ?? KINDS.length];
    const data = content.subarray(1);
    if (kind === 'end') {
      const { removals, secretsKeys } = checkEnd(data, index, digest.digest('hex'));
      if (removals !== undefined) yield { kind: 'removals', data: Buffer.from(removals) };
      if (secretsKeys !== undefined) yield { kind: 'secretsKeys', text: secretsKeys };
      return await refuseSecondBackup(bytes);
    }
    digest.update(content);
    if (kind === undefined || (index === 0) !== (kind === 'header')) throw damaged(`chunk ${index}`);
    yield parseChunk(kind, data);
  }
}

async function open(sealed: Buffer, key: Buffer | undefined, index: number): Promise<Buffer> {
  const packed = key === undefined ? sealed : decrypt(key, index, sealed);
  if (packed === undefined) throw index === 0 ? keyWrong('this is not its key') : damaged(`chunk ${index}`);
  try {
    return await decompressFrame(packed, MAX_CONTENT_BYTES);
  } catch {
    throw damaged(`chunk ${index}`);
  }
}

function parseChunk(kind: 'header' | 'state' | 'history', data: Buffer): BackupChunk {
  if (kind === 'state') return { kind, data };
  if (kind === 'history') {
    if (data.length < BLOCK_KEY_BYTES) throw damaged('a block of finished jobs has no key');
    const slot = Number(data.readBigUInt64BE());
    return { kind, slot, part: data.readUInt32BE(8), data: data.subarray(BLOCK_KEY_BYTES) };
  }
  const header = parseObject(data, 'its header') as BackupHeader;
  const { formatVersion } = header;
  if (formatVersion === BACKUP_FORMAT_VERSION) return { kind, header };
  const message = `the backup has format version ${formatVersion}, and this program reads ${BACKUP_FORMAT_VERSION}: use the version of synod that made it, or a later one`;
  throw new BackupError({ code: 'backupFormatUnsupported', formatVersion }, message);
}

function checkEnd(data: Buffer, chunks: number, digest: string): BackupEnd {
  const end = parseObject(data, 'its digest') as BackupEnd;
  if (end.parts !== chunks || end.digest !== digest) throw damaged('its digest');
  return end;
}

/** Throws if another backup follows, which would be the newer one. Other trailing bytes, such as padding, are ignored. */
async function refuseSecondBackup(bytes: ByteReader): Promise<void> {
  const { offset } = bytes;
  if (!(await bytes.has(PLAIN.length)) || !beginsAsBackup(await bytes.take(PLAIN.length))) return;
  throw new BackupError(
    { code: 'backupDamaged', what: 'a second backup follows' },
    `the file holds more than one backup: \`head -c ${offset}\` gives the first, and \`tail -c +${offset + 1}\` the rest`,
  );
}

function parseObject(data: Buffer, what: string): object {
  try {
    return { ...(JSON.parse(data.toString('utf8')) as object) };
  } catch {
    throw damaged(what);
  }
}

function keyWrong(problem: string): BackupError {
  return new BackupError(
    { code: 'backupKeyWrong' },
    `the backup is encrypted, and ${problem}: set SYNOD_BACKUP_KEY to the one that it was made with`,
  );
}

function nonceOf(index: number): Buffer {
  const nonce = Buffer.alloc(12);
  nonce.writeUInt32BE(index, 8);
  return nonce;
}

function encrypt(key: Buffer, index: number, packed: Uint8Array): Buffer {
  const cipher = createCipheriv('aes-256-gcm', key, nonceOf(index));
  return Buffer.concat([cipher.update(packed), cipher.final(), cipher.getAuthTag()]);
}

function decrypt(key: Buffer, index: number, sealed: Buffer): Buffer | undefined {
  const end = sealed.length - TAG_BYTES;
  if (end < 0) return undefined;
  const decipher = createDecipheriv('aes-256-gcm', key, nonceOf(index));
  decipher.setAuthTag(sealed.subarray(end));
  try {
    return Buffer.concat([decipher.update(sealed.subarray(0, end)), decipher.final()]);
  } catch {
    return undefined;
  }
}

/** Reads exact numbers of bytes from a stream that arrives in pieces of any size. */
class ByteReader {
  /** How many bytes were taken. */
  offset = 0;
  private readonly pieces: AsyncIterator<Uint8Array>;
  private buffered: Buffer = Buffer.alloc(0);

  constructor(source: AsyncIterable<Uint8Array>) {
    this.pieces = source[Symbol.asyncIterator]();
  }

  async take(length: number): Promise<Buffer> {
    if (!(await this.has(length))) throw damaged('it ends too soon');
    const taken = this.buffered.subarray(0, length);
    this.buffered = this.buffered.subarray(length);
    this.offset += length;
    return taken;
  }

  /** Reads ahead, and returns whether at least this many bytes are left. */
  async has(length: number): Promise<boolean> {
    const buffers: Buffer[] = [this.buffered];
    for (let have = this.buffered.length; have < length;) {
      const next = await this.pieces.next();
      if (next.done === true) break;
      buffers.push(Buffer.from(next.value.buffer, next.value.byteOffset, next.value.byteLength));
      have += next.value.byteLength;
    }
    if (buffers.length > 1) this.buffered = Buffer.concat(buffers);
    return this.buffered.length >= length;
  }
}
