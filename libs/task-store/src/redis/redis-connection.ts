import { readFileSync } from 'node:fs';
import type { Cluster, Redis, RedisOptions } from 'ioredis';
import { TaskStoreError } from '../task-store-error.js';
import { describeRedis } from './redis-address.js';
import type { RedisAddress } from './redis-address.js';

export type RedisArgument = string | number | Buffer;

/** A command fails if it has no reply within this time. */
const COMMAND_TIMEOUT_MS = 3_000;
const NO_ANSWER = `no answer within ${String(COMMAND_TIMEOUT_MS)} ms`;
const CONNECT_TIMEOUT_MS = 2_000;
const MAX_RECONNECT_PAUSE_MS = 1_000;

/**
 * A connection to a Redis server, Sentinel group or Cluster. It loads the client library and connects on first use, and
 * reconnects after each failure.
 */
export class RedisConnection {
  private client: Promise<Redis | Cluster> | undefined;
  private isClosed = false;
  /** The last connection error. */
  private lastError: Error | undefined;

  constructor(private readonly address: RedisAddress) {}

  /** Runs a command; string replies are Buffers. Rejects with `unavailable` or `closed`. */
  async call(command: string, ...args: readonly RedisArgument[]): Promise<unknown> {
    if (this.isClosed)
      throw new TaskStoreError({ code: 'closed' }, 'The task store is closed. Open it again before using it.');
    try {
      const client = await (this.client ??= this.connect());
      return await inTime(client.callBuffer(command, [...args]));
    } catch (error) {
      // ioredis reports only that it ran out of retries, so use the last connection error instead.
      const hasGivenUp = (error as Error).name === 'MaxRetriesPerRequestError';
      const reason = reasonOf(hasGivenUp ? (this.lastError ?? error) : error);
      throw new TaskStoreError({ code: 'unavailable', reason }, `${describeRedis(this.address)}: ${reason}`, {
        cause: error,
      });
    }
  }

  async close(): Promise<void> {
    this.isClosed = true;
    (await this.client?.catch(() => undefined))?.disconnect();
  }

  /**
   * Connects to Redis. After a failure the next call tries again, since the cause (such as a missing TLS file) may be
   * fixed.
   */
  private connect(): Promise<Redis | Cluster> {
    const onError = (error: Error): void => void (this.lastError = error);
    return connect(this.address, onError).catch((error: unknown) => {
      this.client = undefined;
      throw error;
    });
  }
}

async function connect(address: RedisAddress, onError: (error: Error) => void): Promise<Redis | Cluster> {
  const { nodes, sentinel, isCluster, username, password, database, tls } = address;
  // Import lazily, so that deployments without Redis don't load the library.
  const ioredis = await import('ioredis');
  const options = {
    ...(username === undefined ? {} : { username }),
    ...(password === undefined ? {} : { password }),
    ...(tls === undefined ? {} : { tls: readFiles(tls) }),
    connectTimeout: CONNECT_TIMEOUT_MS,
    commandTimeout: COMMAND_TIMEOUT_MS,
    // Fail fast, and let the caller decide whether to retry.
    maxRetriesPerRequest: 1,
    autoResendUnfulfilledCommands: false,
    // READONLY means that the master has become a replica. Reconnect to find the new master.
    reconnectOnError: (error: Error) => error.message.startsWith('READONLY'),
    connectionName: 'synod',
  } satisfies RedisOptions;
  const pause = (times: number): number => Math.min(MAX_RECONNECT_PAUSE_MS, 50 * 2 ** Math.min(times, 10));
  const client = isCluster
    ? new ioredis.Cluster([...nodes], {
        redisOptions: options,
        clusterRetryStrategy: pause,
        slotsRefreshTimeout: CONNECT_TIMEOUT_MS,
      })
    : new ioredis.Redis({ ...options, db: database, retryStrategy: pause, ...placeOf(address) });
  client.on('error', onError);
  return client;

  function placeOf({ nodes: [first] }: RedisAddress) {
    if (sentinel === undefined) return { ...first };
    return {
      sentinels: [...nodes],
      name: sentinel,
      sentinelRetryStrategy: pause,
      enableTLSForSentinelMode: tls !== undefined,
    };
  }
}

/** Adds a timeout. The timeout of ioredis doesn't cover commands that wait for a connection to a Cluster. */
function inTime<Value>(answer: Promise<Value>): Promise<Value> {
  return new Promise((resolve, reject) => {
    const tooLong = (): void => reject(new Error(NO_ANSWER));
    const timer = setTimeout(tooLong, COMMAND_TIMEOUT_MS);
    answer.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

function readFiles(files: Readonly<Record<string, string>>): Record<string, Buffer> {
  return Object.fromEntries(Object.entries(files).map(([name, file]) => [name, readFileSync(file)]));
}

/** Turns a Redis error into a message that tells the operator what to do. */
function reasonOf(error: unknown): string {
  const { message, cause } = error as Error;
  const text = message.replace(/^ERR /, '');
  if (text.includes('OOM ')) {
    return 'it is full (maxmemory): give it more memory, or keep finished jobs for a shorter time (--history-for)';
  }
  if (text === 'Command timed out') return NO_ANSWER;
  if (/^(NOAUTH|WRONGPASS|NOPERM)/.test(text)) return `it refuses the user of --task-store: ${text}`;
  if (text.startsWith('MOVED')) return 'it belongs to a Redis Cluster: add ?cluster=yes to --task-store';
  return cause instanceof Error ? `${text} (${cause.message})` : text;
}
