import { connect } from 'node:net';
import type { Socket } from 'node:net';
import type { HostAndPort } from '@synod/base';

type Waiter = (value: Buffer | undefined) => void;

/** Whoever waits for longer is better served by the store behind the cache. */
const PATIENCE_MS = 100;
/** A server that failed is left alone this long, then asked whether it is back. */
const RETRY_PAUSE_MS = 1_000;
/** What a slow server may leave in memory. */
const MAX_UNSENT_BYTES = 16 * 2 ** 20;
const LINE_END = '\r\n';

/**
 * One memcached, by the three commands of its text protocol that a cache takes. Nothing here rejects: a server that is away, slow or strange has
 * nothing to say, and takes nothing.
 */
export class MemcachedConnection {
  private socket: Socket | undefined;
  /** Set while the server is left alone, and after `close`. */
  private retryTimer: NodeJS.Timeout | undefined;
  private received: Buffer = Buffer.alloc(0);
  /** In the order of their questions, which is that of the answers. */
  private waiters: Waiter[] = [];
  /** Why it is left alone; empty when it isn't. */
  problem = '';

  constructor(
    private readonly server: HostAndPort,
    private readonly patienceMs = PATIENCE_MS,
  ) {}

  get(key: string): Promise<Buffer | undefined> {
    return new Promise((resolve) => {
      if (!this.write(`get ${key}${LINE_END}`)) return resolve(undefined);
      const tooLong = setTimeout(() => this.drop('it does not answer in time'), this.patienceMs);
      this.waiters.push((value) => {
        clearTimeout(tooLong);
        resolve(value);
      });
    });
  }

  set(key: string, value: Uint8Array, expiresInSeconds: number): void {
    const head = `set ${key} 0 ${String(expiresInSeconds)} ${String(value.length)} noreply${LINE_END}`;
    this.write(Buffer.concat([Buffer.from(head), value, Buffer.from(LINE_END)]));
  }

  delete(keys: readonly string[]): void {
    if (keys.length > 0) this.write(keys.map((key) => `delete ${key} noreply${LINE_END}`).join(''));
  }

  close(): void {
    this.drop('closed');
    clearTimeout(this.retryTimer);
  }

  /** False when nobody would answer. */
  private write(data: string | Buffer): boolean {
    if (this.retryTimer !== undefined) return false;
    this.socket ??= this.open();
    if (this.socket.writableLength > MAX_UNSENT_BYTES) return false;
    this.socket.write(data);
    return true;
  }

  private open(): Socket {
    const socket = connect({ ...this.server, noDelay: true });
    this.received = Buffer.alloc(0);
    socket.unref();
    socket.on('data', (data) => this.take(data));
    const ended = (reason: string): void => {
      if (this.socket === socket) this.drop(reason);
    };
    socket.on('error', ({ message }) => ended(message));
    socket.on('close', () => ended('it ended the connection'));
    return socket;
  }

  private take(data: Buffer): void {
    this.received = this.received.length === 0 ? data : Buffer.concat([this.received, data]);
    for (;;) {
      const lineEnd = this.received.indexOf(LINE_END);
      if (lineEnd < 0) return;
      const line = this.received.toString('latin1', 0, lineEnd);
      const [, length] = /^VALUE \S+ \d+ (\d+)$/.exec(line) ?? [];
      // Without `noreply` there is nothing else that it says, unless it refused something.
      if (length === undefined && line !== 'END') return this.drop(`it answers: ${line.slice(0, 200)}`);
      const from = lineEnd + 2;
      const to = from + Number(length ?? 0);
      const end = length === undefined ? from : to + LINE_END.length + 'END'.length + LINE_END.length;
      if (this.received.length < end) return;
      // A copy, as the rest may be large.
      const value = length === undefined ? undefined : Buffer.from(this.received.subarray(from, to));
      this.received = this.received.subarray(end);
      this.problem = '';
      this.waiters.shift()?.(value);
    }
  }

  private drop(problem: string): void {
    this.socket?.destroy();
    this.socket = undefined;
    this.problem = problem;
    clearTimeout(this.retryTimer);
    // Without a question of its own, a coordinator that has no use for the cache would call it away for ever.
    this.retryTimer = setTimeout(() => {
      this.retryTimer = undefined;
      void this.get('synod:probe');
    }, RETRY_PAUSE_MS).unref();
    for (const answer of this.waiters.splice(0)) answer(undefined);
  }
}
