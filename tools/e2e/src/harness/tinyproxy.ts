import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findProgram, ServerProcess } from '@synod/conformance';
import type { FoundProgram } from '@synod/conformance';
import { killOnExit } from './leftovers.js';
import { freePorts } from './ports.js';

/** The proxy has a loopback address of its own, so that a cluster that is set up later can't take its port. */
const ADDRESS = '127.0.0.3';

export function findTinyproxy(): FoundProgram {
  return findProgram('tinyproxy.mjs');
}

/** A real forward proxy on loopback. */
export class Tinyproxy extends ServerProcess {
  private readonly directory = mkdtempSync(join(tmpdir(), 'synod-tinyproxy-'));
  private readonly logFile = join(this.directory, 'log');

  private constructor(
    private readonly program: string,
    private readonly port: number,
    /** Further lines of the configuration. A change takes effect at the next start. */
    public settings: readonly string[],
  ) {
    super();
  }

  static async start(program: string, settings: readonly string[]): Promise<Tinyproxy> {
    const [port = 0] = await freePorts(1);
    const proxy = new Tinyproxy(program, port, settings);
    await proxy.start();
    return proxy;
  }

  get address(): string {
    return `${ADDRESS}:${this.port}`;
  }

  /** The method and the target of each request that the proxy has received since its start. */
  get requests(): string[] {
    const lines = readFileSync(this.logFile, 'utf8').matchAll(/Request \(file descriptor \d+\): (\S+ \S+)/g);
    return [...lines].map(([, request = '']) => request);
  }

  protected launch(): ChildProcess {
    const file = join(this.directory, 'tinyproxy.conf');
    const lines = [
      `Listen ${ADDRESS}`,
      `Port ${this.port}`,
      'Timeout 600',
      `LogFile "${this.logFile}"`,
      'LogLevel Info',
    ];
    writeFileSync(file, `${[...lines, ...this.settings].join('\n')}\n`);
    writeFileSync(this.logFile, '');
    const child = spawn(this.program, ['-d', '-c', file], { stdio: 'pipe' });
    killOnExit(child);
    return child;
  }

  protected async serves(): Promise<boolean> {
    return readFileSync(this.logFile, 'utf8').includes('Accepting connections');
  }

  async dispose(): Promise<void> {
    await this.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
