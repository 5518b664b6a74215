import { setTimeout as pause } from 'node:timers/promises';
import type { LocalCluster } from '@synod/e2e';
import { longestTurnMs } from '../backlog/probes.js';
import { mainThreadSeconds } from '../process-costs.js';
import type { Row } from '../report.js';
import { MEASURED } from './testbed.js';

/** A leader that is silent for this long steps down. */
const MAX_HOLD_MS = 500;
const IDLE = { forMs: 200, maxCpuSeconds: 0.025, maxChecks: 150 };

/** Keeps the longest hold among the requests of one RPC. */
export class Meter {
  private longest: { readonly holdMs: number; readonly description: string } | undefined;

  constructor(
    private readonly cluster: LocalCluster,
    private readonly name: string,
  ) {}

  /** Measures `work`, and what the coordinator goes on to do until it is idle. */
  async measure<Result>(description: string, work: () => Promise<Result>, id = MEASURED): Promise<Result> {
    await this.settle(id);
    let result!: Result;
    const holdMs = await longestTurnMs(this.cluster, id, async () => {
      result = await work();
      await this.settle(id);
    });
    process.stderr.write(`holds: ${this.name}, ${description}: ${Math.round(holdMs)} ms\n`);
    if (holdMs >= (this.longest?.holdMs ?? 0)) this.longest = { holdMs, description };
    return result;
  }

  /** Runs the calls, and returns their row. If one is refused, the row has no value, which fails the benchmark. */
  async rowOf(calls: () => Promise<unknown>): Promise<Row> {
    const row = { scenario: 'holds', metric: this.name, unit: 'ms of CPU', atMost: MAX_HOLD_MS };
    try {
      await calls();
      if (this.longest === undefined) throw new Error('no request was sent');
      return { ...row, value: this.longest.holdMs, note: this.longest.description };
    } catch (error) {
      const note = `not measured: ${error instanceof Error ? error.message : String(error)}`;
      process.stderr.write(`holds: ${this.name} was ${note}\n`);
      return { ...row, value: Infinity, note };
    }
  }

  /** Waits until the coordinator is idle, or has been busy for half a minute. */
  private async settle(id: string): Promise<void> {
    const { pid } = this.cluster.process(id);
    for (let check = 0; check < IDLE.maxChecks; check += 1) {
      const before = mainThreadSeconds(pid);
      await pause(IDLE.forMs);
      // On a busy machine, a long turn gets little CPU time. The answer shows that the turn is over.
      const response = await fetch(`${this.cluster.httpOf(id)}/healthz`, { headers: { connection: 'close' } });
      await response.arrayBuffer();
      if (mainThreadSeconds(pid) - before <= IDLE.maxCpuSeconds) return;
    }
  }
}
