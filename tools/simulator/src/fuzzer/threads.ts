import { once } from 'node:events';
import { Worker, workerData } from 'node:worker_threads';
import type { MessagePort } from 'node:worker_threads';
import { LogRunner } from './log-runner.js';
import type { LogKind, LogReport } from './log-runner.js';

export interface ThreadOptions {
  readonly kind: LogKind;
  /** The script that the thread runs. It must call `serveSeeds` when it isn't the main thread. */
  readonly file: string;
  /** Returns the seed of the thread's next log, or undefined to end the thread. */
  readonly nextSeed: () => number | undefined;
  readonly onReport: (report: LogReport) => void;
}

/** Runs logs in a thread of their own, until there is no further seed. Rejects if the thread crashes. */
export async function runLogsInThread({ file, kind, nextSeed, onReport }: ThreadOptions): Promise<void> {
  const thread = new Worker(file, { workerData: kind });
  for (let seed = nextSeed(); seed !== undefined; seed = nextSeed()) {
    thread.postMessage(seed);
    const [report] = (await once(thread, 'message')) as [LogReport];
    onReport(report);
  }
  await thread.terminate();
}

/** The thread's side of {@link runLogsInThread}. */
export function serveSeeds(port: MessagePort): void {
  const runner = new LogRunner(workerData as LogKind);
  port.on('message', (seed: number) => void runner.run(seed).then((report) => port.postMessage(report)));
}
