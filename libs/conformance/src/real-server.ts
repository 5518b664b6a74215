import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { freePorts } from './free-ports.js';
import { findProgram, ServerProcess } from './server-process.js';
import type { FoundProgram } from './server-process.js';

/**
 * The timeout for one check of whether a test server is ready. A server that is still starting may accept the
 * connection and never respond, so the check must time out and be repeated.
 */
const PROBE_TIMEOUT_MS = 1_000;

export type ServerName = 'redis-server' | 'memcached' | 'zookeeper';

/** Finds the binary of a server for tests. */
export function findServer(name: ServerName): FoundProgram {
  return findProgram('servers.mjs', name);
}

/** Describes how to start one kind of server and how to check that it is ready. */
export interface ServerKind {
  readonly name: ServerName;
  readonly args: (port: number, directory: string) => readonly string[];
  /** The readiness probe: a line to send, to which a ready server responds with `answer`. */
  readonly question: string;
  readonly answer: string;
  readonly env?: (directory: string) => NodeJS.ProcessEnv;
}

/** A real server process for tests. It has its own port and directory, and keeps both across restarts. */
export class RealServer extends ServerProcess {
  private constructor(
    private readonly kind: ServerKind,
    private readonly program: string,
    readonly port: number,
    readonly directory: string,
  ) {
    super();
  }

  static async start(kind: ServerKind): Promise<RealServer> {
    const found = findServer(kind.name);
    if ('missing' in found) throw new Error(found.missing);
    const [port = 0] = await freePorts(1);
    const server = new RealServer(kind, found.path, port, mkdtempSync(join(tmpdir(), `synod-${kind.name}-`)));
    await server.start();
    return server;
  }

  protected launch(): ChildProcess {
    const { kind, port, directory } = this;
    return spawn(this.program, kind.args(port, directory), {
      cwd: directory,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, ...kind.env?.(directory) },
    });
  }

  protected async serves(): Promise<boolean> {
    return (await this.ask(this.kind.question, PROBE_TIMEOUT_MS)).includes(this.kind.answer);
  }

  /** Sends a line and returns the first chunk of the response, or an empty string if there is no response. */
  ask(line: string, timeoutMs = HANG_LIMIT_MS): Promise<string> {
    return new Promise((resolve) => {
      const socket = connect(this.port, '127.0.0.1', () => socket.write(`${line}\r\n`));
      const end = (answer: string): void => {
        socket.destroy();
        resolve(answer);
      };
      socket.setTimeout(timeoutMs, () => end(''));
      socket.once('data', (data) => end(data.toString()));
      socket.once('close', () => end(''));
      socket.once('error', () => end(''));
    });
  }

  /** Kills the server and deletes its stored data. */
  async wipe(): Promise<void> {
    await this.kill();
    for (const folder of ['data', 'appendonlydir'])
      rmSync(join(this.directory, folder), { recursive: true, force: true });
  }

  async dispose(): Promise<void> {
    await this.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** A Redis server that persists writes to its append-only file, flushing once a second by default. */
export function redisKind(...settings: readonly string[]): ServerKind {
  return {
    name: 'redis-server',
    args: (port) => ['--port', String(port), '--bind', '127.0.0.1', '--save', '', '--appendonly', 'yes', ...settings],
    question: 'PING',
    answer: 'PONG',
  };
}

const SASL_PROVIDER = 'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider';
const SASL_USERS = 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_synod="secret"; };';

/** A ZooKeeper server that allows short session timeouts and has the SASL user `synod` with the password `secret`. */
export function zooKeeperKind(): ServerKind {
  return {
    name: 'zookeeper',
    args: (port, directory) => {
      const lines = [
        'tickTime=500',
        `dataDir=${join(directory, 'data')}`,
        `clientPort=${String(port)}`,
        'clientPortAddress=127.0.0.1',
        'admin.enableServer=false',
        '4lw.commands.whitelist=srvr',
        SASL_PROVIDER,
      ];
      writeFileSync(join(directory, 'zoo.cfg'), lines.join('\n'));
      writeFileSync(join(directory, 'jaas.conf'), SASL_USERS);
      return [join(directory, 'zoo.cfg')];
    },
    question: 'srvr',
    answer: 'ersion',
    env: (directory) => ({ JAVA_OPTIONS: `-Djava.security.auth.login.config=${join(directory, 'jaas.conf')}` }),
  };
}

export function memcachedKind(): ServerKind {
  return {
    name: 'memcached',
    args: (port) => ['-l', '127.0.0.1', '-p', String(port), '-U', '0', '-m', '64', '-u', userInfo().username],
    question: 'version',
    answer: 'VERSION',
  };
}

/**
 * A single Redis Sentinel that monitors the master at `masterPort` as `main`, and fails over after `downAfterMs`
 * without a response. `settings` are further lines of its configuration.
 */
export function sentinelKind(masterPort: number, downAfterMs = 500, settings: readonly string[] = []): ServerKind {
  return {
    ...redisKind(),
    args: (port, directory) => {
      const lines = [
        `port ${String(port)}`,
        'bind 127.0.0.1',
        `sentinel monitor main 127.0.0.1 ${String(masterPort)} 1`,
        `sentinel down-after-milliseconds main ${String(downAfterMs)}`,
        `sentinel failover-timeout main ${String(4 * downAfterMs)}`,
        ...settings,
      ];
      // Sentinel needs a real configuration file, because it saves its state there.
      writeFileSync(join(directory, 'sentinel.conf'), lines.join('\n'));
      return [join(directory, 'sentinel.conf'), '--sentinel'];
    },
  };
}
