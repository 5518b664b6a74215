import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Interface } from 'node:readline';
import { endWithThis } from '@synod/e2e';

/** A program that was bundled beside this one, in a process of its own. */
export class Program {
  private constructor(
    private readonly child: ChildProcess,
    private readonly lines: Interface,
    /** The first line that it printed. */
    readonly firstLine: string,
  ) {}

  /** Resolves when it has printed its first line: then it is ready. */
  static async start(name: string, args: readonly string[]): Promise<Program> {
    const child = spawn(process.execPath, [join(__dirname, `${name}.cjs`), ...args], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    endWithThis(child);
    const lines = createInterface({ input: child.stdout });
    const line = once(lines, 'line') as Promise<[string]>;
    const ended = once(child, 'exit').then(() => {
      throw new Error(`${name} ended before it was ready`);
    });
    const [firstLine] = await Promise.race([line, ended]);
    return new Program(child, lines, firstLine);
  }

  /** Told of each line after the first. */
  onLine(listener: (line: string) => void): void {
    this.lines.on('line', listener);
  }

  /** Ends it at once: what it does doesn't matter any more, and it must not wait for a cluster that is gone. */
  async stop(): Promise<void> {
    const ended = once(this.child, 'exit');
    this.child.kill('SIGKILL');
    await ended;
  }
}

/** A process of its own that serves the handler `noop`. */
export function startHandlers(
  addresses: readonly string[],
  capacity: number,
  credentials: object = {},
): Promise<Program> {
  return Program.start('handlers', [addresses.join(','), String(capacity), JSON.stringify(credentials)]);
}
