import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { killOnExit } from '@synod/e2e';
import type { Place } from './job-library.js';
import type { Methods, WorkloadRequest } from './serve-workloads.js';

type ResultOf<Method extends (size: number) => unknown> = Awaited<ReturnType<Method>>;

/** Runs the workloads for one job library in a child process, so that no library shares a heap with another. */
export class WorkloadProcess<W extends Methods<W>> {
  private readonly child: ChildProcess;
  private readonly exited: Promise<unknown>;

  /** `program` names a program of the benchmark's bundle that calls `serveWorkloads`. `env` adds to its environment. */
  constructor(
    program: string,
    private readonly library: string,
    place: Place,
    env: NodeJS.ProcessEnv = {},
  ) {
    this.child = fork(join(__dirname, `${program}.cjs`), [library, JSON.stringify(place)], {
      env: { ...process.env, ...env },
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    killOnExit(this.child);
    this.exited = new Promise((resolve) => this.child.once('exit', resolve));
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  /** Calls a method of the workloads in the child process. Only one call may be under way at a time. */
  async call<M extends keyof W & string>(method: M, size = 0): Promise<ResultOf<W[M]>> {
    const answered = once(this.child, 'message') as Promise<[{ result: ResultOf<W[M]> }]>;
    const failed = this.exited.then(() => {
      throw new Error(`the process for ${this.library} exited during "${method}"`);
    });
    this.child.send({ method, size } satisfies WorkloadRequest<W>);
    const [{ result }] = await Promise.race([answered, failed]);
    return result;
  }

  async stop(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.exited;
  }
}
