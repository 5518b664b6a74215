import { setTimeout as pause } from 'node:timers/promises';
import { TaskStoreError } from '../task-store-error.js';
import { describeRedis } from './redis-address.js';
import type { RedisAddress } from './redis-address.js';
import type { RedisClients } from './redis-clients.js';
import { reasonOf } from './redis-errors.js';
import { RedisSession } from './redis-session.js';
import type { RedisArgument } from './redis-session.js';
import type { FollowTls } from './redis-tls.js';

/** The pause before each new session except the first, which limits the connections to a Redis that is down. */
const RECONNECT_PAUSE_MS = 100;
/**
 * How long a command waits for a new session if the last one has just ended in silence. Requests then learn of the
 * outage before their own time is up. The silence counts as recent for `RECENT_SILENCE_MS`.
 */
const WAIT_AFTER_SILENCE_MS = 500;
const RECENT_SILENCE_MS = 10_000;
/**
 * The assumed rates of the link. A silence during a large command may only mean that the link is slower, so the next
 * session assumes the next lower rate. Any other silence was the server's, and the rate starts over.
 */
const FASTEST_LINK_BYTES_PER_MS = 512;
const SLOWEST_LINK_BYTES_PER_MS = 8;
const SLOWDOWN_FACTOR = 4;

/**
 * A connection to a Redis server, Sentinel group or Cluster. It loads the client library and connects on first use.
 * After a connection has failed or gone silent, the next command looks for the current master and connects again.
 */
export class RedisConnection {
  private clients: RedisClients | undefined;
  private session: RedisSession | undefined;
  private opening: Promise<RedisSession> | undefined;
  /** Set from a session's end in silence until the next session is open. */
  private silence: { readonly error: Error; readonly atMs: number } | undefined;
  private linkBytesPerMs = FASTEST_LINK_BYTES_PER_MS;
  private isClosed = false;

  constructor(
    private readonly address: RedisAddress,
    private readonly followTls: FollowTls,
    /** Any key of the store. A new session reads it, which in a Cluster tests the node that has the store. */
    private readonly probeKey: string,
  ) {}

  /** Runs a command; string replies are Buffers. Rejects with `unavailable` or `closed`. */
  async call(command: string, ...args: readonly RedisArgument[]): Promise<unknown> {
    this.refuseIfClosed();
    try {
      const session = await this.readySession();
      return await session.call(command, args);
    } catch (error) {
      this.refuseIfClosed();
      const reason = reasonOf(error as Error);
      throw new TaskStoreError({ code: 'unavailable', reason }, `${describeRedis(this.address)}: ${reason}`, {
        cause: error,
      });
    }
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.session?.end();
    await this.opening?.catch(() => undefined);
  }

  private async readySession(): Promise<RedisSession> {
    if (this.opening === undefined && this.session?.hasEnded === false) return this.session;
    const { silence } = this;
    this.opening ??= this.openSession().finally(() => (this.opening = undefined));
    if (silence === undefined || performance.now() - silence.atMs > RECENT_SILENCE_MS) return this.opening;
    const session = await Promise.race([this.opening, pause(WAIT_AFTER_SILENCE_MS, undefined, { ref: false })]);
    if (session === undefined) throw silence.error;
    return session;
  }

  /** Resolves when Redis has answered. Unusable TLS files are loaded again next time, since they may have been fixed. */
  private async openSession(): Promise<RedisSession> {
    // Import lazily, so that deployments without Redis don't load the library.
    const { RedisClients } = await import('./redis-clients.js');
    if (this.session !== undefined) await pause(RECONNECT_PAUSE_MS);
    this.refuseIfClosed();
    this.clients ??= new RedisClients(this.address, this.followTls);
    this.session = new RedisSession(this.clients, {
      linkBytesPerMs: this.linkBytesPerMs,
      onSilence: (error, wasSending) => this.noteSilence(error, wasSending),
    });
    await this.session.call('EXISTS', [this.probeKey]);
    this.silence = undefined;
    return this.session;
  }

  private noteSilence(error: Error, wasSending: boolean): void {
    this.silence = { error, atMs: performance.now() };
    const slower = Math.max(this.linkBytesPerMs / SLOWDOWN_FACTOR, SLOWEST_LINK_BYTES_PER_MS);
    this.linkBytesPerMs = wasSending ? slower : FASTEST_LINK_BYTES_PER_MS;
  }

  private refuseIfClosed(): void {
    if (this.isClosed)
      throw new TaskStoreError({ code: 'closed' }, 'The task store is closed. Open it again before using it.');
  }
}
