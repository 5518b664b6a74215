import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Interface } from 'node:readline';
import { onProcessExit, ROOT } from '@synod/e2e';

const PROGRAMS = join(ROOT, 'tools/bench/src/python/programs');
const KEPT_STDERR_CHARACTERS = 4_000;

/** A Python worker or producer. It has a process group of its own, so that its children are killed with it. */
export class PythonProcess {
  /** Rejects with the end of the process's stderr when the process exits. */
  readonly failure: Promise<never>;
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly lines: Interface;
  private readonly forget = onProcessExit(() => this.kill());

  constructor(python: string, args: readonly string[], env: NodeJS.ProcessEnv) {
    this.child = spawn(python, args, { cwd: PROGRAMS, env: { ...process.env, ...env }, detached: true });
    this.lines = createInterface({ input: this.child.stdout });
    let stderr = '';
    this.child.stderr.on('data', (data: Buffer) => {
      stderr = (stderr + data.toString()).slice(-KEPT_STDERR_CHARACTERS);
    });
    // A write to a process that has exited fails, and `failure` reports the exit.
    this.child.stdin.on('error', () => undefined);
    this.failure = once(this.child, 'close').then(() => {
      throw new Error(`python ${args.join(' ')} has exited:\n${stderr}`);
    });
    this.failure.catch(() => undefined);
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  /** Writes a line to the process, and returns the next line that it prints. */
  async ask(line: string): Promise<string> {
    this.child.stdin.write(`${line}\n`);
    const [answer] = await Promise.race([once(this.lines, 'line') as Promise<[string]>, this.failure]);
    return answer;
  }

  async stop(): Promise<void> {
    this.kill();
    this.forget();
    await this.failure.catch(() => undefined);
  }

  private kill(): void {
    if (this.child.pid === undefined) return;
    try {
      process.kill(-this.child.pid, 'SIGKILL');
    } catch {
      // All processes of the group have exited.
    }
  }
}
