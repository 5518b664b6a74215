import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { killOnExit } from '@synod/e2e';
import type { Place } from './job-library.js';
import type { LibraryName } from './libraries.js';
import type { WorkloadRequest } from './workload-main.js';
import type { Workloads } from './workloads.js';

type ResultOf<M extends keyof Workloads> = Awaited<ReturnType<Workloads[M]>>;

/** Runs the workloads for one job library in a child process, so that no library shares a heap with another. */
export class WorkloadProcess {
  private readonly child: ChildProcess;
  private readonly exited: Promise<unknown>;

  constructor(
    private readonly library: LibraryName,
    place: Place,
  ) {
    this.child = fork(join(__dirname, 'workloads.cjs'), [library, JSON.stringify(place)], {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    killOnExit(this.child);
    this.exited = new Promise((resolve) => this.child.once('exit', resolve));
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  /** Calls a method of `Workloads` in the child process. Only one call may be under way at a time. */
  async call<M extends keyof Workloads>(method: M, size = 0): Promise<ResultOf<M>> {
    const answered = once(this.child, 'message') as Promise<[{ result: ResultOf<M> }]>;
    const failed = this.exited.then(() => {
      throw new Error(`the process for ${this.library} exited during "${method}"`);
    });
    this.child.send({ method, size } satisfies WorkloadRequest);
    const [{ result }] = await Promise.race([answered, failed]);
    return result;
  }

  async stop(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.exited;
  }
}
