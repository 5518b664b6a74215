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

/** A process that lives through the whole soak. */
export class WatchedProcess {
  private sampledAtMs = performance.now();
  private usedSeconds: number;

  constructor(
    readonly name: string,
    private readonly pid: number,
    private readonly sources: Sources = {},
  ) {
    this.usedSeconds = cpuSeconds(pid);
  }

  async sample(): Promise<Map<Metric, number>> {
    const { heapFile, dataDirectory, latencyMs } = this.sources;
    const values = new Map<Metric, number>();
    try {
      values.set('CPU', this.takeCpuPercent());
      values.set('handles', readdirSync(`/proc/${this.pid}/fd`).length);
      values.set('threads', readdirSync(`/proc/${this.pid}/task`).length);
      values.set('memory', ownMemoryMib(this.pid));
    } catch (cause) {
      throw new Error(`the process "${this.name}" has exited`, { cause });
    }
    if (heapFile !== undefined) values.set('heap', await probedHeapMib(this.pid, heapFile));
    if (dataDirectory !== undefined) values.set('disk', diskMib(dataDirectory));
    if (latencyMs !== undefined) values.set('latency', await latencyMs());
    return values;
  }

  /** Returns the share of a core that the process has used since the previous call. */
  private takeCpuPercent(): number {
    const { sampledAtMs, usedSeconds } = this;
    this.sampledAtMs = performance.now();
    this.usedSeconds = cpuSeconds(this.pid);
    return (100 * (this.usedSeconds - usedSeconds)) / ((this.sampledAtMs - sampledAtMs) / 1_000);
  }
}

function diskMib(directory: string): number {
  // The exit status is ignored, because `du` fails if a file is deleted meanwhile, and still prints the total.
  return Number.parseInt(spawnSync('du', ['-sk', directory], { encoding: 'utf8' }).stdout, 10) / 1_024;
}
