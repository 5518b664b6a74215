import type { Socket } from 'node:net';
import type { Cluster, Redis } from 'ioredis';
import type { RedisClients } from './redis-clients.js';
import { isConsequence, isReply } from './redis-errors.js';
import { watchTraffic } from './socket-traffic.js';

export type RedisArgument = string | number | Buffer;

/** A session ends when commands are waiting and no byte has moved in either direction for this long. */
const SILENCE_LIMIT_MS = 3_000;
/** Silence is counted in ticks, so that a pause of this process is not mistaken for a silent server. */
const TICK_MS = 250;
/**
 * The end of a large command moves unseen, through the buffers of the operating system and of any proxy. The server
 * gets extra time to receive up to this many bytes.
 */
const MAX_BUFFERED_BYTES = 8 * 2 ** 20;

export interface SessionSettings {
  /** The rate at which buffered bytes are assumed to reach the server. */
  readonly linkBytesPerMs: number;
  /** Called just before the session ends in silence. `wasSending` says whether a large command was on its way. */
  readonly onSilence: (error: Error, wasSending: boolean) => void;
}

interface PendingCommand {
  readonly sizeBytes: number;
  readonly reject: (error: Error) => void;
}

/**
 * One ioredis client. Its session ends when the connection fails or goes silent, or when the Sentinels replace the
 * master. All pending commands then fail together, and none of them is sent later.
 */
export class RedisSession {
  private readonly client: Redis | Cluster;
  private readonly sockets = new Set<Socket>();
  private readonly pending = new Set<PendingCommand>();
  private ticker: NodeJS.Timeout | undefined;
  private silentMs = 0;
  /** The last connection error since Redis was ready or answered a command. It explains why commands fail. */
  private lastError: Error | undefined;
  private readonly ending = new AbortController();

  constructor(
    clients: RedisClients,
    private readonly settings: SessionSettings,
  ) {
    this.client = clients.create({
      onSocket: (socket) => this.adopt(socket),
      onMaster: (master, sentinels) => {
        sentinels.untilReplaced(master, this.ending.signal).then(
          () => this.end(new Error('the Sentinels have chosen another master')),
          () => undefined,
        );
      },
      onError: (error) => {
        if (!isConsequence(error)) this.lastError = error;
      },
    });
    this.client.on('ready', () => (this.lastError = undefined));
    this.client.on('end', () => this.end());
  }

  get hasEnded(): boolean {
    return this.ending.signal.aborted;
  }

  /** Runs a command, and rejects with the cause if it fails. String replies are Buffers. */
  async call(command: string, args: readonly RedisArgument[]): Promise<unknown> {
    try {
      const reply = await this.send(command, args);
      this.lastError = undefined;
      return reply;
    } catch (caught) {
      const error = caught as Error;
      const cause = isConsequence(error) ? (this.lastError ?? error) : error;
      if (!isReply(error)) this.end(cause);
      throw cause;
    }
  }

  /** Closes all connections, and rejects the pending commands with `cause`. */
  end(cause = this.lastError ?? new Error('it closed the connection')): void {
    if (this.hasEnded) return;
    this.ending.abort();
    clearInterval(this.ticker);
    for (const { reject } of this.pending) reject(cause);
    for (const socket of this.sockets) socket.destroy();
    if (this.client.status !== 'end') this.client.disconnect();
  }

  private async send(command: string, args: readonly RedisArgument[]): Promise<unknown> {
    let pending!: PendingCommand;
    const reply = new Promise((resolve, reject) => {
      pending = { sizeBytes: sizeOf(args), reject };
      this.client.callBuffer(command, [...args]).then(resolve, reject);
    });
    if (this.pending.size === 0) this.startTicker();
    this.pending.add(pending);
    try {
      return await reply;
    } finally {
      this.pending.delete(pending);
      if (this.pending.size === 0) clearInterval(this.ticker);
    }
  }

  private adopt(socket: Socket): void {
    this.silentMs = 0;
    this.sockets.add(socket);
    socket.once('close', () => this.sockets.delete(socket));
    watchTraffic(socket, () => (this.silentMs = 0));
  }

  private startTicker(): void {
    this.silentMs = 0;
    this.ticker = setInterval(() => {
      this.silentMs += TICK_MS;
      const bufferedMs = this.bufferedMs();
      if (this.silentMs < SILENCE_LIMIT_MS + bufferedMs) return;
      const error = this.lastError ?? new Error(`no answer within ${String(this.silentMs)} ms`);
      this.settings.onSilence(error, bufferedMs > 0);
      this.end(error);
    }, TICK_MS);
  }

  /** How long the pending commands may still be on their way after this process has sent them, in whole ticks. */
  private bufferedMs(): number {
    const bytes = [...this.pending].reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    return TICK_MS * Math.floor(Math.min(bytes, MAX_BUFFERED_BYTES) / this.settings.linkBytesPerMs / TICK_MS);
  }
}

function sizeOf(args: readonly RedisArgument[]): number {
  return args.reduce<number>((sum, argument) => sum + (typeof argument === 'number' ? 0 : argument.length), 0);
}
