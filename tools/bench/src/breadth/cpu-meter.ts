import { descendantPids, threadsCpuSeconds, untilQuiet } from '../process-costs.js';

export interface Cost {
  readonly cpuMs: number;
  readonly elapsedMs: number;
}

/** Measures the CPU time that some processes and their descendants use together. */
export class CpuMeter {
  /** `moreSeconds` returns CPU time that is counted on top of that of the processes. */
  constructor(
    private readonly pids: readonly number[],
    private readonly moreSeconds: () => number = () => 0,
  ) {}

  /** Runs `work` once the processes are idle, and counts until they are idle again. */
  async measure(work: () => Promise<unknown>): Promise<Cost> {
    const pids = this.pids.flatMap((pid) => [pid, ...descendantPids(pid)]);
    const usedSeconds = () => pids.reduce((sum, pid) => sum + threadsCpuSeconds(pid), this.moreSeconds());
    await untilQuiet(usedSeconds);
    const secondsBefore = usedSeconds();
    const startMs = performance.now();
    await work();
    await untilQuiet(usedSeconds);
    return { cpuMs: 1_000 * (usedSeconds() - secondsBefore), elapsedMs: performance.now() - startMs };
  }
}
