import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecTaskSpec } from '@synod/client';
import type { Gate } from './gate.js';
import { killOnExit } from './leftovers.js';
import { ROOT } from './processes.js';
import { until } from './until.js';

/** A write request that the file server received. */
export interface FencedWrite {
  readonly name: string;
  readonly attempt: number;
  readonly token: bigint;
  readonly accepted: boolean;
  /** When the write arrived, by the server's wall clock. */
  readonly atMs: number;
}

export interface FencedFilesOptions {
  readonly journal: string;
  readonly host?: string;
  /** Words to put before the file server's command line, for example to run the server inside a network namespace. */
  readonly wrapper?: readonly string[];
}

/** Pass this as the number of writes to make a file-writing test job keep writing forever. */
export const FOREVER = 0;

/** A file server, in a separate process, that remembers each file's highest fencing token and refuses lower ones. */
export class FencedFiles {
  private constructor(
    private readonly child: ChildProcess,
    private readonly host: string,
    private readonly port: string,
    private readonly journal: string,
  ) {}

  /** Starts the server and resolves when it is listening. */
  static async start({ journal, host = '127.0.0.1', wrapper = [] }: FencedFilesOptions): Promise<FencedFiles> {
    const [command = '', ...rest] = [...wrapper, process.execPath, script('fenced-files.cjs'), host, '0', journal];
    const child = spawn(command, rest, { stdio: ['ignore', 'pipe', 'inherit'] });
    killOnExit(child);
    const port = await new Promise<string>((resolve, reject) => {
      child.stdout.once('data', (data: Buffer) => resolve(data.toString().trim()));
      child.once('exit', () => reject(new Error('the file server ended before it listened')));
    });
    return new FencedFiles(child, host, port, journal);
  }

  /**
   * A task that writes a file every 50 ms: `writes` times in the first attempt, and `laterWrites` times in each later
   * attempt.
   */
  writer(name: string, writes: number, laterWrites: number): ExecTaskSpec {
    const args = [script('fenced-writer.cjs'), this.host, this.port, name, String(writes), String(laterWrites)];
    return { command: process.execPath, args };
  }

  /** A task that writes the named file every 50 ms, in every attempt, until the test calls `gate.open()`. */
  writerUntil(name: string, gate: Gate): ExecTaskSpec {
    return { ...this.writer(name, FOREVER, FOREVER), env: { GATE_FILE: gate.path } };
  }

  /** Sends one write with this fencing token from the test process, and returns the HTTP status. */
  async write(name: string, token: string | undefined): Promise<number> {
    const headers: Record<string, string> = token === undefined ? {} : { 'synod-fencing-token': token };
    const response = await fetch(`http://${this.host}:${this.port}/${name}`, { method: 'PUT', body: 'x', headers });
    await response.text();
    return response.status;
  }

  writes(name?: string): FencedWrite[] {
    if (!existsSync(this.journal)) return [];
    const lines = readFileSync(this.journal, 'utf8').split('\n');
    // Skip the last line, which may be half written.
    return lines
      .slice(0, -1)
      .map((line) => {
        const [file = '', attempt = '', token = '0', outcome = '', atMs = ''] = line.split(' ');
        return {
          name: file,
          attempt: Number(attempt),
          token: BigInt(token),
          accepted: outcome === 'accepted',
          atMs: Number(atMs),
        };
      })
      .filter((write) => name === undefined || write.name === name);
  }

  /** Waits for the first write by attempt number `attempt` or a later attempt. */
  firstWrite(name: string, attempt: number): Promise<FencedWrite> {
    return until(`a write of attempt ${String(attempt)} of ${name}`, () =>
      this.writes(name).find((write) => write.attempt >= attempt),
    );
  }

  /**
   * Returns the files in `names` that two attempts of one job were writing at the same time. Such an overlap shows as a
   * write, accepted or refused, that came from an older attempt after a newer attempt had written the file.
   */
  overlaps(names: readonly string[]): string[] {
    const highest = new Map<string, bigint>();
    const found = new Set<string>();
    for (const { name, token } of this.writes()) {
      const before = highest.get(name) ?? 0n;
      if (token < before && names.includes(name)) found.add(name);
      if (token > before) highest.set(name, token);
    }
    return [...found];
  }

  async stop(): Promise<void> {
    const ended = new Promise((resolve) => this.child.once('exit', resolve));
    this.child.kill('SIGKILL');
    await ended;
  }
}

/** The path of a harness script. It is correct whether this module runs from source or from a bundle. */
function script(name: string): string {
  return join(ROOT, 'tools/e2e/src/harness', name);
}
