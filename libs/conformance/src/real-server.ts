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

/** A starting server may accept a connection and never answer on it, so a probe gives up and is repeated. */
const PROBE_TIMEOUT_MS = 1_000;

export type ServerName = 'redis-server' | 'memcached' | 'zookeeper';

/** The program of a server for tests. */
export function findServer(name: ServerName): FoundProgram {
  return findProgram('servers.mjs', name);
}

/** How a server is started, and how one asks whether it serves. */
export interface ServerKind {
  readonly name: ServerName;
  readonly args: (port: number, directory: string) => readonly string[];
  /** A line that is answered by `answer` once it serves. */
  readonly question: string;
  readonly answer: string;
  readonly env?: (directory: string) => NodeJS.ProcessEnv;
}

/** A real server on a free port and in a directory of its own, which it keeps through its restarts. */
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

  /** Sends a line; gives the first piece of the answer, or nothing when there is none. */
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

  /** Ends it, and takes all that it keeps. */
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

/** Keeps what it is told, flushed once a second as usual. */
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

/** With sessions that end soon, and a user of SASL, `synod` with the password `secret`. */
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

/** One Sentinel, which decides alone, after `downAfterMs` without an answer. It calls the master of this port `main`. */
export function sentinelKind(masterPort: number, downAfterMs = 500): ServerKind {
  return {
    ...redisKind(),
    args: (port, directory) => {
      const lines = [
        `port ${String(port)}`,
        'bind 127.0.0.1',
        `sentinel monitor main 127.0.0.1 ${String(masterPort)} 1`,
        `sentinel down-after-milliseconds main ${String(downAfterMs)}`,
        `sentinel failover-timeout main ${String(4 * downAfterMs)}`,
      ];
      // It writes there what it learns.
      writeFileSync(join(directory, 'sentinel.conf'), lines.join('\n'));
      return [join(directory, 'sentinel.conf'), '--sentinel'];
    },
  };
}
