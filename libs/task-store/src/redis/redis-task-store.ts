import { gather } from '../blobs.js';
import { checkRange, checkRecord, MAX_JOB_ID_BYTES, MAX_LISTED, MAX_NAME_BYTES, nameKey } from '../encoding.js';
import { invalidArgument } from '../task-store-error.js';
import type {
  BlobRange,
  BlobSource,
  FedTaskStore,
  ListedRecord,
  ListRecordsOptions,
  PageSize,
  PruneOptions,
  RecordNote,
  TaskRecord,
  TaskStoreStats,
} from '../task-store.js';
import { packRecords } from './pack-records.js';
import { parseRedisUrl } from './redis-address.js';
import { RedisConnection } from './redis-connection.js';
import type { RedisArgument } from './redis-session.js';
import type { FollowTls } from './redis-tls.js';
import {
  DELETE_RECORDS,
  EVICTION_INFO,
  FEED,
  LIST_RECORDS,
  PRUNE,
  PUT_BLOB,
  PUT_NOTES,
  PUT_RECORDS,
} from './scripts.js';

export interface RedisTaskStoreOptions {
  /** The URL of the Redis server. `REDIS_URL_FORM` describes the accepted forms. */
  readonly url: string;
  /** Loads the TLS files that the URL names, and picks up renewed ones. */
  readonly followTls: FollowTls;
  /** The store's name, which lets several stores share one Redis. Keys start with `synod:{name}:`. */
  readonly name: string;
  /** How long Redis keeps a job's record after the job has finished. A function is asked at each write. */
  readonly keptForMs: number | (() => number);
  /** The size limit for one stored blob, such as a job's output. Default 64 MiB. */
  readonly maxBlobBytes?: number;
  /** The size limit for one job record. Default 1 MiB. */
  readonly maxRecordBytes?: number;
}

/** How many records one prune script deletes. Redis blocks all other clients while a script runs. */
const PRUNED_AT_ONCE = 500;
const NEVER = Number.MAX_SAFE_INTEGER;

/**
 * Opens a task store in Redis or Valkey. It doesn't connect yet; each call reports whether Redis is reachable. Throws
 * `invalidArgument` for a malformed URL.
 */
export function openRedisTaskStore(options: RedisTaskStoreOptions): FedTaskStore {
  return new RedisTaskStore(options);
}

class RedisTaskStore implements FedTaskStore {
  readonly #prefix: string;
  private readonly redis: RedisConnection;

  constructor(private readonly options: RedisTaskStoreOptions) {
    this.#prefix = `synod:{${options.name}}:`;
    this.redis = new RedisConnection(parseRedisUrl(options.url), options.followTls, this.#key('position'));
  }

  async putRecords(records: readonly TaskRecord[]): Promise<void> {
    await this.#run(PUT_RECORDS, 'jobs', this.#pack(records));
  }

  async position(): Promise<string> {
    return textOf(await this.redis.call('GET', this.#key('position')));
  }

  async feed(records: readonly TaskRecord[], from: string, to: string): Promise<string> {
    return textOf(await this.#run(FEED, 'position', from, to, this.#pack(records)));
  }

  async getRecord(jobId: string): Promise<Uint8Array | undefined> {
    nameKey(jobId, 'jobId', MAX_JOB_ID_BYTES);
    return bytesOf(await this.redis.call('GET', this.#key(`job:${jobId}`)));
  }

  async listRecords({
    beforeJobId,
    afterJobId,
    limit,
    maxBytes = NEVER,
  }: ListRecordsOptions): Promise<readonly ListedRecord[]> {
    if (!Number.isSafeInteger(limit) || limit < 1 || limit > MAX_LISTED) throw invalidArgument('limit', '1 to 10,000');
    if (beforeJobId !== undefined) nameKey(beforeJobId, 'beforeJobId', MAX_JOB_ID_BYTES);
    const end = beforeJobId === undefined ? '+' : `(${beforeJobId}`;
    const range = afterJobId === undefined ? ['ZREVRANGEBYLEX', end, '-'] : ['ZRANGEBYLEX', `(${afterJobId}`, '+'];
    return listedRecordsOf(await this.#run(LIST_RECORDS, 'jobs', ...range, limit, maxBytes));
  }

  async deleteRecords(jobIds: readonly string[]): Promise<void> {
    for (const jobId of jobIds) nameKey(jobId, 'jobId', MAX_JOB_ID_BYTES);
    for (let done = 0; done < jobIds.length;) {
      const batch = jobIds.slice(done, done + PRUNED_AT_ONCE);
      done += Number(await this.#run(DELETE_RECORDS, 'jobs', PRUNED_AT_ONCE, ...batch));
    }
  }

  async putNotes(notes: readonly RecordNote[]): Promise<void> {
    const rows = notes.map(({ jobId, parentId = '', dueAtMs }) => [jobId, parentId, String(dueAtMs ?? '')]);
    if (rows.length > 0) await this.#run(PUT_NOTES, 'due', this.#keptForMs(), JSON.stringify(rows));
  }

  async dueRecords(nowMs: number, { limit, maxBytes = NEVER }: PageSize): Promise<readonly ListedRecord[]> {
    return listedRecordsOf(await this.#run(LIST_RECORDS, 'due', 'ZRANGEBYSCORE', '-inf', nowMs, limit, maxBytes));
  }

  async putBlob(name: string, source: BlobSource): Promise<void> {
    nameKey(name, 'name', MAX_NAME_BYTES);
    const pieces = await gather(name, source, this.options.maxBlobBytes ?? 64 * 2 ** 20);
    await this.#run(PUT_BLOB, 'blobs', name, Buffer.concat(pieces));
  }

  async getBlob(name: string, range?: BlobRange): Promise<Uint8Array | undefined> {
    nameKey(name, 'name', MAX_NAME_BYTES);
    checkRange(range);
    const key = this.#key(`blob:${name}`);
    if (range === undefined) return bytesOf(await this.redis.call('GET', key));
    const { offset, length } = range;
    const part = length === 0 ? Buffer.alloc(0) : await this.redis.call('GETRANGE', key, offset, offset + length - 1);
    // GETRANGE returns an empty string both for a missing key and for an empty range.
    if ((part as Buffer).length === 0 && Number(await this.redis.call('EXISTS', key)) === 0) return undefined;
    return bytesOf(part);
  }

  async deleteBlob(name: string): Promise<void> {
    nameKey(name, 'name', MAX_NAME_BYTES);
    await this.#run(PUT_BLOB, 'blobs', name);
  }

  async prune({ maxRecords = NEVER, finishedBeforeMs = 0, maxBlobBytes = NEVER }: PruneOptions): Promise<number> {
    for (let pruned = 0; ;) {
      const limits = [maxRecords, finishedBeforeMs, maxBlobBytes];
      const dropped = Number(await this.#run(PRUNE, 'finished', PRUNED_AT_ONCE, ...limits));
      pruned += dropped;
      if (dropped < PRUNED_AT_ONCE) return pruned;
    }
  }

  async stats(): Promise<TaskStoreStats> {
    const [records, blobs] = await Promise.all(
      ['jobs', 'blobs'].map(async (list) => Number(await this.redis.call('ZCARD', this.#key(list)))),
    );
    const blobBytes = Number(textOf(await this.redis.call('GET', this.#key('blobBytes'))));
    return { records: records ?? 0, blobs: blobs ?? 0, blobBytes };
  }

  async evictions(): Promise<{ readonly policy: string; readonly evictedKeys: number }> {
    const info = textOf(await this.#run(EVICTION_INFO, 'position'));
    const valueOf = (name: string): string => new RegExp(`^${name}:(.*?)\\r?$`, 'm').exec(info)?.[1] ?? '';
    return { policy: valueOf('maxmemory_policy'), evictedKeys: Number(valueOf('evicted_keys')) };
  }

  close(): Promise<void> {
    return this.redis.close();
  }

  #key(name: string): string {
    return this.#prefix + name;
  }

  /**
   * A script uses more keys than it declares, so it must not run while a Cluster moves them to another node. During a
   * move, a Cluster refuses a command with several keys if one is missing, and the second key here never exists.
   */
  #run(script: string, key: string, ...args: readonly RedisArgument[]): Promise<unknown> {
    return this.redis.call('EVAL', script, 2, this.#key(key), this.#key('absent'), this.#prefix, ...args);
  }

  #pack(records: readonly TaskRecord[]): Buffer {
    for (const record of records) checkRecord(record, this.options.maxRecordBytes);
    return packRecords(records, this.#keptForMs());
  }

  #keptForMs(): number {
    const { keptForMs } = this.options;
    return typeof keptForMs === 'number' ? keptForMs : keptForMs();
  }
}

/** Reads a reply of `LIST_RECORDS`. */
function listedRecordsOf(reply: unknown): ListedRecord[] {
  const fields = reply as readonly (Buffer | null)[];
  const listed: ListedRecord[] = [];
  for (let at = 0; at < fields.length; at += 3) {
    const [jobId = null, finishedAtMs = null, bytes = null] = fields.slice(at, at + 3);
    listed.push({ jobId: textOf(jobId), finishedAtMs: Number(textOf(finishedAtMs)), bytes: bytesOf(bytes) });
  }
  return listed;
}

function textOf(reply: unknown): string {
  return Buffer.isBuffer(reply) ? reply.toString() : '';
}

function bytesOf(reply: unknown): Uint8Array | undefined {
  return reply === null ? undefined : new Uint8Array(reply as Buffer);
}
