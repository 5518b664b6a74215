import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { ROOT } from '../../harness/processes.js';
import { SCENARIOS_FOLDER } from './table.js';
import type { Outcome, Target } from './target.js';

/** Runs python_target.py, which keeps a Python test client for each scenario. */
export class PythonTargets {
  private readonly child: ChildProcessByStdio<Writable, Readable, null>;
  /** For each scenario, the callback that resolves its pending call to the Python process. */
  private readonly callers = new Map<string, (outcome: Outcome) => void>();
  private readonly exited: Promise<void>;

  constructor(python: string) {
    this.child = spawn(python, ['-B', join(SCENARIOS_FOLDER, 'runner/python_target.py')], {
      stdio: ['pipe', 'pipe', 'inherit'],
      env: { ...process.env, PYTHONPATH: join(ROOT, 'sdks/python/src') },
    });
    this.exited = new Promise((resolve) => this.child.once('close', () => resolve()));
    createInterface(this.child.stdout).on('line', (line) => {
      const { own, ...outcome } = JSON.parse(line) as Outcome & { own: string };
      this.callers.get(own)?.(outcome);
    });
  }

  target(own: string): Target {
    return (call) =>
      new Promise((resolve, reject) => {
        this.callers.set(own, resolve);
        void this.exited.then(() => reject(new Error('the Python process has exited')));
        this.child.stdin.write(`${JSON.stringify({ own, ...call })}\n`);
      });
  }

  async stop(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.exited;
  }
}
