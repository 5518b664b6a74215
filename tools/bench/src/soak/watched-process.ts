import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { probedHeapMib } from '../backlog/probes.js';
import { cpuSeconds, ownMemoryMib } from '../process-costs.js';
import type { Metric } from './growth.js';

interface Sources {
  /** The file to which the process's heap probe writes. */
  readonly heapFile?: string;
  readonly dataDirectory?: string;
  readonly latencyMs?: () => Promise<number>;
}

/** A process that is sampled throughout the soak. `findPid` is called each time, because a process may be replaced. */
export class WatchedProcess {
  private sampledAtMs = performance.now();
  private usedSeconds: number;

  constructor(
    readonly name: string,
    private readonly findPid: () => number,
    private readonly sources: Sources = {},
  ) {
    this.usedSeconds = cpuSeconds(findPid());
  }

  async sample(): Promise<Map<Metric, number>> {
    const { heapFile, dataDirectory, latencyMs } = this.sources;
    const values = new Map<Metric, number>();
    try {
      const pid = this.findPid();
      // The collection comes first, because garbage can hold descriptors, such as those of gRPC's DNS resolvers.
      if (heapFile !== undefined) values.set('heap', await probedHeapMib(pid, heapFile));
      values.set('CPU', this.takeCpuPercent(pid));
      values.set('handles', readdirSync(`/proc/${pid}/fd`).length);
      values.set('threads', readdirSync(`/proc/${pid}/task`).length);
      values.set('memory', ownMemoryMib(pid));
    } catch (cause) {
      throw new Error(`the process "${this.name}" has exited or hangs`, { cause });
    }
    if (dataDirectory !== undefined) values.set('disk', diskMib(dataDirectory));
    if (latencyMs !== undefined) values.set('latency', await latencyMs());
    return values;
  }

  /** Returns the share of a core that the process has used since the previous call. */
  private takeCpuPercent(pid: number): number {
    const { sampledAtMs, usedSeconds } = this;
    this.sampledAtMs = performance.now();
    this.usedSeconds = cpuSeconds(pid);
    return (100 * (this.usedSeconds - usedSeconds)) / ((this.sampledAtMs - sampledAtMs) / 1_000);
  }
}

function diskMib(directory: string): number {
  // The exit status is ignored, because `du` fails if a file is deleted meanwhile, and still prints the total.
  return Number.parseInt(spawnSync('du', ['-sk', directory], { encoding: 'utf8' }).stdout, 10) / 1_024;
}
