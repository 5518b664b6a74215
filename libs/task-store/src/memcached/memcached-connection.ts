import { connect } from 'node:net';
import type { Socket } from 'node:net';
import type { HostAndPort } from '@synod/base';

type Waiter = (value: Buffer | undefined) => void;

/** The default timeout for a read from the cache. After this long, it is faster to read from the database instead. */
const PATIENCE_MS = 100;
/** How long a failed server is skipped before it is probed again. */
const RETRY_PAUSE_MS = 1_000;
/** The most unsent data to buffer for a slow server. Further commands are dropped. */
const MAX_UNSENT_BYTES = 16 * 2 ** 20;
const LINE_END = '\r\n';

/**
 * A connection to one memcached server, using `get`, `set` and `delete` of the text protocol. No method rejects: if the
 * server is unreachable, slow or misbehaving, reads miss and writes are dropped.
 */
export class MemcachedConnection {
  private socket: Socket | undefined;
  /**
   * The timer that ends the pause after a server failure. Nothing is sent to the server while this field is set.
   * `close` cancels the timer but leaves the field set, so nothing is sent after `close` either.
   */
  private retryTimer: NodeJS.Timeout | undefined;
  private received: Buffer = Buffer.alloc(0);
  /** Callbacks of pending reads, in request order, which is also the order of the replies. */
  private waiters: Waiter[] = [];
  /** The reason for the server's last failure. Reset to an empty string when the server answers again. */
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

  /**
   * Sends data to the server. Returns false, without sending, during the pause after a failure or if the send buffer is
   * full.
   */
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
      // The server doesn't answer writes, because they are sent with `noreply`. So any line that isn't a reply to `get`
      // is an error.
      if (length === undefined && line !== 'END') return this.drop(`it answers: ${line.slice(0, 200)}`);
      const from = lineEnd + 2;
      const to = from + Number(length ?? 0);
      const end = length === undefined ? from : to + LINE_END.length + 'END'.length + LINE_END.length;
      if (this.received.length < end) return;
      // Copy the value, so that it doesn't keep the large receive buffer alive.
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
    // After the pause, send a dummy read to test the server. Only a reply from the server clears `problem`. Without the
    // dummy read, a coordinator that never reads would report the cache as unreachable forever.
    this.retryTimer = setTimeout(() => {
      this.retryTimer = undefined;
      void this.get('synod:probe');
    }, RETRY_PAUSE_MS).unref();
    for (const answer of this.waiters.splice(0)) answer(undefined);
  }
}
