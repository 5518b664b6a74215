import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { closeSync, openSync, readdirSync, readFileSync } from 'node:fs';
import type { SynodClient } from '@synod/client';
import { killOnExit } from '../harness/leftovers.js';
import { ownEnv, ROOT } from '../harness/processes.js';
import { until } from '../harness/until.js';

export interface WorkerProcessOptions {
  /** A shell command that starts the worker. It runs in the repository's root. */
  readonly command: string;
  /** Variables for the worker, besides those of this process. */
  readonly env?: NodeJS.ProcessEnv;
  readonly workerId: string;
  readonly addresses: readonly string[];
  /** The file to which the worker's output is appended. */
  readonly logFile: string;
}

/** A handler worker in any language, which runs in a process group of its own. */
export class WorkerProcess {
  private readonly child: ChildProcess;

  constructor(private readonly options: WorkerProcessOptions) {
    const log = openSync(options.logFile, 'a');
    this.child = spawn('sh', ['-c', `exec env ${options.command}`], {
      cwd: ROOT,
      env: { ...ownEnv(), ...options.env, SYNOD_ADDRESS: options.addresses.join(','), WORKER_ID: options.workerId },
      stdio: ['ignore', log, log],
      detached: true,
    });
    closeSync(log);
    killOnExit(this.child);
  }

  /** The exit code or the fatal signal. Undefined while the process runs. */
  private get status(): number | NodeJS.Signals | undefined {
    return this.child.exitCode ?? this.child.signalCode ?? undefined;
  }

  /** What the worker has written to stdout and stderr so far. */
  get output(): string {
    return readFileSync(this.options.logFile, 'utf8');
  }

  /** Waits until the cluster knows the worker. Throws with the worker's output if the process exits first. */
  async untilRegistered(client: SynodClient): Promise<void> {
    const { command, workerId } = this.options;
    await until(`a worker to register with the id in WORKER_ID (${workerId})`, async () => {
      return this.status ?? (await client.worker(workerId));
    });
    if (this.status === undefined) return;
    throw new Error(`\`${command}\` exited with ${this.status} before it registered:\n${this.output}`);
  }

  /** Waits for the process to exit, and returns its exit code or the fatal signal. */
  untilExited(): Promise<number | NodeJS.Signals> {
    return until('the worker to exit', () => this.status);
  }

  /** Sends a signal to the worker's main process. */
  signal(signal: NodeJS.Signals): void {
    this.child.kill(signal);
  }

  /** Sends a signal to the worker's main process and then to all its descendants, as systemd does to a service. */
  signalAll(signal: NodeJS.Signals): void {
    if (this.child.pid === undefined) return;
    for (const pid of withDescendants(this.child.pid)) unlessGone(() => process.kill(pid, signal));
  }

  /** Kills the whole process group, unless the worker has exited. */
  async kill(): Promise<void> {
    if (this.child.pid === undefined || this.status !== undefined) return;
    process.kill(-this.child.pid, 'SIGKILL');
    await this.untilExited();
  }
}

function withDescendants(root: number): readonly number[] {
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
  const parents = new Map(pids.map((pid) => [pid, unlessGone(() => parentOf(pid))]));
  const found = [root];
  for (const parent of found) found.push(...pids.filter((pid) => parents.get(pid) === parent));
  return found;
}

function parentOf(pid: number): number {
  return Number(/^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
}

/** Runs an action on a process that may have exited meanwhile. */
function unlessGone<Result>(action: () => Result): Result | undefined {
  try {
    return action();
  } catch (error) {
    if (['ESRCH', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}
