import { execFileSync, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, readdirSync, readFileSync } from 'node:fs';
import { delimiter, join, relative, resolve } from 'node:path';
import { findProgram, ServerProcess } from '@synod/conformance';
import type { FoundProgram } from '@synod/conformance';
import { killOnExit } from './leftovers.js';
import { freePorts } from './ports.js';
import { createWorkDirectory } from './work-directory.js';

/** The server has a loopback address of its own, so that nothing can take its port while it restarts. */
const HOST = '127.0.0.4';
const NOBODY = 65_534;
/** Postgres refuses to run as root. */
const USER = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : undefined;

/** The path is the folder that has the server's programs. */
export function findPostgres(): FoundProgram {
  return findProgram('postgres.mjs');
}

/** A real Postgres on loopback, with one empty database. */
export class Postgres extends ServerProcess {
  private readonly directory = createWorkDirectory('synod-postgres-');
  private readonly data = join(this.directory, 'data');
  private readonly programs: string;
  private readonly libraries: string[] = [];
  private server: ChildProcess | undefined;

  private constructor(
    programs: string,
    private readonly port: number,
  ) {
    super();
    if (USER !== undefined) chownSync(this.directory, USER.uid, USER.gid);
    // The programs are in usr/lib/postgresql/VERSION/bin.
    const tree = resolve(programs, '../../../../..');
    this.programs = tree === '/' ? programs : join(this.copyTree(tree), relative(tree, programs));
  }

  static async start(programs: string): Promise<Postgres> {
    const [port = 0] = await freePorts(1);
    const postgres = new Postgres(programs, port);
    const args = ['--no-sync', '--auth=trust', '--username=postgres', '--locale=C', '--encoding=UTF8', postgres.data];
    execFileSync(join(postgres.programs, 'initdb'), args, postgres.processOptions);
    await postgres.start();
    return postgres;
  }

  /** The variables that lead a client to this server. */
  get env(): NodeJS.ProcessEnv {
    return { PGHOST: HOST, PGPORT: String(this.port), PGUSER: 'postgres', PGDATABASE: 'postgres' };
  }

  /** Shuts the server down, which ends all connections. `start` starts it again. */
  async stop(): Promise<void> {
    const { server } = this;
    if (server === undefined || server.exitCode !== null || server.signalCode !== null) return;
    const ended = once(server, 'exit');
    server.kill('SIGINT');
    await ended;
  }

  protected launch(): ChildProcess {
    const settings = [`listen_addresses=${HOST}`, `port=${this.port}`, 'unix_socket_directories=', 'jit=off'];
    const args = ['-D', this.data, '-F', ...settings.flatMap((setting) => ['-c', setting])];
    this.server = spawn(join(this.programs, 'postgres'), args, this.processOptions);
    killOnExit(this.server);
    return this.server;
  }

  protected async serves(): Promise<boolean> {
    try {
      return /^ready/m.test(readFileSync(join(this.data, 'postmaster.pid'), 'utf8'));
    } catch {
      return false;
    }
  }

  private get processOptions() {
    const env = { ...process.env, LC_ALL: 'C', LD_LIBRARY_PATH: this.libraries.join(delimiter) };
    return { ...USER, env, cwd: this.directory, stdio: 'pipe' } as const;
  }

  /** Copies downloaded packages, because the server's user may not be allowed to enter the cache. */
  private copyTree(tree: string): string {
    const copy = join(this.directory, 'packages');
    execFileSync('cp', ['--archive', tree, copy]);
    for (const name of readdirSync('/usr/lib').filter((folder) => folder.endsWith('-gnu')))
      this.libraries.push(join(copy, 'lib', name), join(copy, 'usr/lib', name));
    return copy;
  }
}
