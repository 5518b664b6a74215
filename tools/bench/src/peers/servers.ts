import { execFileSync, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { killOnExit, freePorts, ROOT, untilWithin, onProcessExit } from '@synod/e2e';

type ServerName = 'redis' | 'postgres';

export interface ServerProgram {
  readonly path: string;
  /**
   * The folder with shared libraries that this server needs and the host doesn't have. Empty if no extra libraries are
   * needed.
   */
  readonly libraries: string;
  /** The folder in the user's cache that holds the program and its libraries. Absent if the server is installed. */
  readonly unpacked?: string;
}

/** The third-party servers and npm packages that `tools/fetch/peers.mjs` found or downloaded. */
export interface Installed<N extends ServerName = ServerName> {
  readonly servers: Readonly<Record<N, ServerProgram>>;
  /** The folder in which the third-party npm packages are installed. */
  readonly packages: string;
}

export function installPeers<N extends ServerName>(...names: readonly N[]): Installed<N> {
  const tool = join(ROOT, 'tools/fetch/peers.mjs');
  const printed = execFileSync(process.execPath, [tool, ...names], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const { servers, packages } = JSON.parse(printed) as Installed;
  const readable = Object.entries(servers).map(([name, server]) => [name, readableServer(server)]);
  return { servers: Object.fromEntries(readable) as Installed<N>['servers'], packages };
}

function readableServer({ path, libraries, unpacked }: ServerProgram): ServerProgram {
  if (unpacked === undefined) return { path, libraries };
  const copy = readableCopy(unpacked);
  return { path: path.replace(unpacked, copy), libraries: libraries.replace(unpacked, copy) };
}

/** Copies a folder out of the cache, because the servers run as `nobody`, who may not be allowed to enter the cache. */
export function readableCopy(folder: string): string {
  const copy = mkdtempSync(join(tmpdir(), 'synod-bench-server-'));
  onProcessExit(() => rmSync(copy, { recursive: true, force: true }));
  execFileSync('cp', ['--archive', `${folder}/.`, copy]);
  chmodSync(copy, 0o755);
  return copy;
}

export const HOST = '127.0.0.1';
/** The uid of Debian's user `nobody`. Postgres is started as this user, because it refuses to run as root. */
const NOBODY = 65_534;
const START_LIMIT_MS = 30_000;

/**
 * A running third-party server, such as Redis, that the benchmarks compare Synod with. It listens on loopback, and
 * keeps its data in a temporary directory that is removed when the server stops.
 */
export class PeerServer {
  private constructor(
    private readonly child: ChildProcess,
    readonly address: string,
    private readonly endSignal: NodeJS.Signals,
    private readonly removeDirectory: () => void,
  ) {}

  /** Starts a server and resolves when it accepts connections. */
  static async start(
    libraries: string,
    endSignal: NodeJS.Signals,
    commandFor: (directory: string, port: string, options: RunOptions) => readonly string[],
  ): Promise<PeerServer> {
    const directory = mkdtempSync(join(tmpdir(), 'synod-bench-'));
    const remove = (): void => rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
    const forget = onProcessExit(remove);
    const asNobody = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {};
    if ('uid' in asNobody) chownSync(directory, NOBODY, NOBODY);
    const options = { ...asNobody, cwd: directory, env: { ...process.env, LD_LIBRARY_PATH: libraries } };
    const [port = 0] = await freePorts(1);
    const [command = '', ...args] = commandFor(directory, String(port), options);
    const child = spawn(command, args, { ...options, stdio: 'ignore' });
    killOnExit(child);
    await untilWithin(`${command} to listen`, () => listens(port, child), START_LIMIT_MS);
    return new PeerServer(child, `${HOST}:${String(port)}`, endSignal, () => {
      remove();
      forget();
    });
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  async stop(): Promise<void> {
    if (this.child.kill(this.endSignal)) await once(this.child, 'exit');
    this.removeDirectory();
  }
}

export interface RunOptions {
  readonly uid?: number;
  readonly gid?: number;
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

async function listens(port: number, child: ChildProcess): Promise<true | undefined> {
  if (child.exitCode !== null) throw new Error(`${child.spawnfile} ended with status ${String(child.exitCode)}`);
  const socket = connect(port, HOST);
  try {
    await once(socket, 'connect');
    return true;
  } catch {
    return undefined;
  } finally {
    socket.destroy();
  }
}
