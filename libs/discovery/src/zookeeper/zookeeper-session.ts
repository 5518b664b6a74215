import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { backoffMs, formatAddress } from '@synod/base';
import type { CancelTimer } from '@synod/base';
import { storeUnavailable } from '../node-store.js';
import type { DiscoveryModules } from '../node-store.js';
import { answerChallenge } from './digest-md5.js';
import type { Credentials } from './digest-md5.js';
import { JuteReader, JuteWriter } from './jute.js';

export interface ZooKeeperOptions {
  /** The ZooKeeper servers. If one doesn't respond, the session tries the next. */
  readonly servers: readonly { readonly host: string; readonly port: number }[];
  /** The credentials and their scheme: `digest`, or `sasl` for DIGEST-MD5. Undefined connects anonymously. */
  readonly auth?: (Credentials & { readonly scheme: 'digest' | 'sasl' }) | undefined;
  /**
   * ZooKeeper deletes this process's registrations after this long without contact. The server may negotiate a
   * different value. Default 10,000 ms.
   */
  readonly sessionTimeoutMs?: number | undefined;
  /** The timeout for a single request. Default 3,000 ms. */
  readonly requestTimeoutMs?: number | undefined;
}

/** Receives the events of a ZooKeeper session. */
export interface SessionListener {
  /**
   * Called when the session is ready for requests, after connecting or reconnecting. Watches that were set before a
   * reconnect are gone, and must be set again.
   */
  connected(): void;
  /** The connection was lost. The session reconnects automatically. */
  disconnected(reason: string): void;
  /** A watched path has changed. Each watch fires only once. */
  changed(path: string): void;
}

export const OPERATION = { create: 1, delete: 2, exists: 3, getData: 4, getChildren: 8 } as const;
const PING = 11;
const AUTH = 100;
const SASL = 102;
const CLOSE = -11;

/**
 * The special values of a ZooKeeper message's transaction id (xid) that mark it as a watch event, a ping or an
 * authentication.
 */
const XID = { event: -1, ping: -2, auth: -4 } as const;

/** The result codes that callers handle themselves. Any other code is a failure. */
export const CODE = { ok: 0, noNode: -101, noAuth: -102, nodeExists: -110 } as const;
const REASONS: Readonly<Record<string, string>> = {
  '-115': 'it refuses the user of --zookeeper-auth',
  '-124': 'it wants a user: give one with --zookeeper-auth',
};

const DEFAULT_SESSION_TIMEOUT_MS = 10_000;
const DEFAULT_REQUEST_TIMEOUT_MS = 3_000;
const FIRST_RETRY_MS = 50;
const LONGEST_RETRY_MS = 1_000;
/**
 * The size limit for a response. Real ZooKeeper responses are far smaller, so exceeding the limit means that the server
 * isn't ZooKeeper.
 */
const MAX_MESSAGE_BYTES = 64 * 2 ** 20;

export interface Reply {
  readonly code: number;
  readonly body: JuteReader;
}

interface Request {
  readonly message: Buffer;
  readonly settle: (reply: Reply | Error) => void;
}

/**
 * A ZooKeeper session that uses one connection at a time. The session and its ephemeral nodes survive a broken
 * connection. If ZooKeeper expires the session, a new one is started.
 */
export class ZooKeeperSession {
  private socket: Socket | undefined;
  private phase: 'greeting' | 'authenticating' | 'ready' = 'greeting';
  private closed = false;
  private id = 0n;
  private password: Buffer = Buffer.alloc(16);
  private timeoutMs: number;
  private xid = 0;
  /** The reason for the last disconnection. Empty once the session is ready again. */
  private disconnectReason = '';
  private failures = 0;
  private nextServer: number;
  private received: Buffer = Buffer.alloc(0);
  /** The requests that await a response, by transaction id, in the order sent. */
  private readonly sent = new Map<number, Request>();
  private unsent: Request[] = [];
  private lastReceivedAtMs = 0;
  private cancelBeat: CancelTimer = () => undefined;
  private cancelRetry: CancelTimer = () => undefined;

  constructor(
    private readonly options: ZooKeeperOptions,
    private readonly modules: DiscoveryModules,
    private readonly listener: SessionListener,
  ) {
    this.timeoutMs = options.sessionTimeoutMs ?? DEFAULT_SESSION_TIMEOUT_MS;
    // Start at a random server, so that the cluster's processes spread across the ZooKeeper servers.
    this.nextServer = modules.random.nextUint32() % options.servers.length;
    this.connect();
  }

  /** Sends a request. Rejects with `storeUnavailable` on a timeout, or if the result code is not in {@link CODE}. */
  call(operation: number, body: JuteWriter): Promise<Reply> {
    return new Promise((resolve, reject) => {
      const requestLimitMs = this.options.requestTimeoutMs ?? DEFAULT_REQUEST_TIMEOUT_MS;
      const cancel = this.modules.timers.after(requestLimitMs, () => {
        this.unsent = this.unsent.filter((each) => each !== request);
        settle(
          storeUnavailable(
            'zookeeper',
            this.disconnectReason || `${this.serverAddress} did not answer within ${String(requestLimitMs)} ms`,
          ),
        );
      });
      const settle = (reply: Reply | Error): void => {
        cancel();
        if (reply instanceof Error) reject(reply);
        else if (Object.values<number>(CODE).includes(reply.code)) resolve(reply);
        else reject(storeUnavailable('zookeeper', reasonOf(reply.code)));
      };
      const request = { message: Buffer.concat([new JuteWriter().int(operation).body(), body.body()]), settle };
      if (this.phase === 'ready') this.send(request);
      else if (this.closed) settle(storeUnavailable('zookeeper', 'closed'));
      else this.unsent.push(request);
    });
  }

  /** Closes the session, which makes ZooKeeper delete its ephemeral nodes immediately. */
  async close(): Promise<void> {
    if (this.closed) return;
    if (this.phase === 'ready') await this.call(CLOSE, new JuteWriter()).catch(() => undefined);
    this.closed = true;
    this.cancelRetry();
    this.drop('closed');
  }

  private get serverAddress(): string {
    return formatAddress(this.options.servers[this.nextServer] ?? { host: '', port: 0 });
  }

  private connect(): void {
    this.nextServer = (this.nextServer + 1) % this.options.servers.length;
    const { host = '', port = 0 } = this.options.servers[this.nextServer] ?? {};
    const socket = connect({ host, port, noDelay: true });
    this.socket = socket;
    this.received = Buffer.alloc(0);
    this.lastReceivedAtMs = this.modules.clock.monotonicMs();
    this.cancelBeat = this.modules.timers.every(this.timeoutMs / 6, () => this.beat());
    const own = (act: () => void) => (): void => {
      if (this.socket === socket) act();
    };
    socket.on(
      'connect',
      own(() => this.greet()),
    );
    socket.on('data', (data) => own(() => this.take(data))());
    socket.on('error', (error: NodeJS.ErrnoException) =>
      own(() =>
        this.drop(error.code === 'ECONNREFUSED' ? `nothing listens at ${this.serverAddress}` : error.message),
      )(),
    );
    socket.on(
      'close',
      own(() => this.drop(`${this.serverAddress} ended the connection`)),
    );
  }

  private greet(): void {
    const hello = new JuteWriter().int(0).long(0n).int(this.timeoutMs).long(this.id).bytes(this.password).bool(false);
    this.socket?.write(hello.message());
  }

  /**
   * Pings the server to keep the session alive, and drops the connection if the server has been silent for too long.
   */
  private beat(): void {
    const silentMs = this.modules.clock.monotonicMs() - this.lastReceivedAtMs;
    if (silentMs > (this.timeoutMs * 2) / 3) this.drop(`${this.serverAddress} does not answer`);
    else if (this.phase === 'ready') this.socket?.write(new JuteWriter().int(XID.ping).int(PING).message());
  }

  private take(data: Buffer): void {
    this.lastReceivedAtMs = this.modules.clock.monotonicMs();
    this.received = this.received.length === 0 ? data : Buffer.concat([this.received, data]);
    while (this.socket !== undefined && this.received.length >= 4) {
      const length = this.received.readUInt32BE(0);
      if (length > MAX_MESSAGE_BYTES) return this.drop(`${this.serverAddress} does not answer as ZooKeeper does`);
      if (this.received.length < 4 + length) return;
      const message = new JuteReader(this.received.subarray(4, 4 + length));
      this.received = this.received.subarray(4 + length);
      try {
        if (this.phase === 'greeting') this.welcomed(message);
        else this.answered(message);
      } catch (error) {
        return this.drop((error as Error).message);
      }
    }
  }

  private welcomed(message: JuteReader): void {
    message.int();
    const timeoutMs = message.int();
    const id = message.long();
    if (timeoutMs <= 0) {
      // ZooKeeper has expired the session. Reset the id and password so that the next connection starts a new one.
      this.id = 0n;
      this.password = Buffer.alloc(16);
      return this.drop('the session has expired');
    }
    this.timeoutMs = timeoutMs;
    this.id = id;
    this.password = Buffer.from(message.bytes());
    this.phase = 'authenticating';
    const { socket } = this;
    this.authenticate().then(
      () => this.socket === socket && this.ready(),
      (error: unknown) => this.socket === socket && this.drop((error as Error).message),
    );
  }

  private async authenticate(): Promise<void> {
    const { auth } = this.options;
    if (auth === undefined) return;
    if (auth.scheme === 'digest') {
      const body = new JuteWriter().int(AUTH).int(0).bytes('digest').bytes(`${auth.username}:${auth.password}`).body();
      await this.ask(body, XID.auth);
      return;
    }
    const token = async (text: string): Promise<string> => {
      const { body } = await this.ask(new JuteWriter().int(SASL).bytes(text).body());
      return body.text();
    };
    await token(answerChallenge(await token(''), auth));
  }

  /** Sends an authentication request. It can't use `call`, because `call` waits until authentication is complete. */
  private ask(message: Buffer, xid?: number): Promise<Reply> {
    return new Promise((resolve, reject) => {
      const settle = (reply: Reply | Error): void => {
        if (reply instanceof Error) reject(reply);
        else if (reply.code === CODE.ok) resolve(reply);
        else reject(new Error(reasonOf(reply.code)));
      };
      this.send({ message, settle }, xid);
    });
  }

  private ready(): void {
    this.phase = 'ready';
    this.disconnectReason = '';
    this.failures = 0;
    for (const request of this.unsent.splice(0)) this.send(request);
    this.listener.connected();
  }

  private send(request: Request, xid = (this.xid = (this.xid + 1) & 0x7fff_ffff)): void {
    this.sent.set(xid, request);
    this.socket?.write(
      new JuteWriter().bytes(Buffer.concat([new JuteWriter().int(xid).body(), request.message])).body(),
    );
  }

  private answered(message: JuteReader): void {
    const xid = message.int();
    message.long();
    const code = message.int();
    if (xid === XID.event) {
      message.int();
      message.int();
      this.listener.changed(message.text());
      return;
    }
    this.sent.get(xid)?.settle({ code, body: message });
    this.sent.delete(xid);
  }

  private drop(reason: string): void {
    const { socket } = this;
    this.socket = undefined;
    this.phase = 'greeting';
    this.cancelBeat();
    socket?.on('error', () => undefined).destroy();
    const lost = storeUnavailable('zookeeper', reason);
    for (const { settle } of [...this.sent.values()]) settle(lost);
    this.sent.clear();
    if (this.closed) {
      for (const { settle } of this.unsent.splice(0)) settle(lost);
      return;
    }
    this.disconnectReason = reason;
    this.listener.disconnected(reason);
    this.failures += 1;
    const waitMs = backoffMs(this.failures, FIRST_RETRY_MS, LONGEST_RETRY_MS, this.modules.random);
    this.cancelRetry = this.modules.timers.after(waitMs, () => this.connect());
  }
}

function reasonOf(code: number): string {
  return REASONS[String(code)] ?? `ZooKeeper answered with error ${String(code)}`;
}
