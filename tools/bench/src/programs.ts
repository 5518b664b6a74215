import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { killOnExit } from '@synod/e2e';

/** A helper program from the benchmark's bundle, running as a child process. */
export class Program {
  private constructor(
    private readonly child: ChildProcess,
    /** The first line that the program printed. */
    readonly firstLine: string,
  ) {}

  /** Starts a program and resolves when it prints its first line, which signals that it is ready. */
  static async start(name: string, args: readonly string[]): Promise<Program> {
    const child = spawn(process.execPath, [join(__dirname, `${name}.cjs`), ...args], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    killOnExit(child);
    const lines = createInterface({ input: child.stdout });
    const line = once(lines, 'line') as Promise<[string]>;
    const ended = once(child, 'exit').then(() => {
      throw new Error(`${name} ended before it was ready`);
    });
    const [firstLine] = await Promise.race([line, ended]);
    return new Program(child, firstLine);
  }

  /**
   * Kills the program instead of stopping it gracefully. Its work no longer matters, and a graceful stop could hang if
   * the cluster has already shut down.
   */
  async stop(): Promise<void> {
    if (this.child.exitCode !== null || this.child.signalCode !== null) return;
    const ended = once(this.child, 'exit');
    this.child.kill('SIGKILL');
    await ended;
  }
}

/** Starts a worker process that serves the handler `noop`. */
export function startHandlers(
  addresses: readonly string[],
  capacity: number,
  credentials: object = {},
): Promise<Program> {
  return Program.start('handlers', [addresses.join(','), String(capacity), JSON.stringify(credentials)]);
}
