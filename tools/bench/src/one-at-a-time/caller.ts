import { setTimeout as pause } from 'node:timers/promises';
import type { Place } from '../peers/job-library.js';
import { median } from '../report.js';
import type { Connect, Connection } from './connections.js';
import { machineMs } from './machine-time.js';

/** The pause after which a system counts as idle. */
const IDLE_MS = 30;
const PAYLOAD_TEXT_LENGTH = 190;

/** When a call began, when its job's handler ran, and when the call returned, on the machine's clock. */
export interface CallTimes {
  readonly calledAtMs: number;
  readonly handledAtMs: number;
  readonly answeredAtMs: number;
}

/** Submits one job at a time. The methods that return a number return the median duration of their calls, in ms. */
export class Caller {
  private readonly connection: Promise<Connection>;
  private submitted = 0;
  private handledAtMs = 0;

  constructor(connect: Connect, place: Place) {
    this.connection = connect(place, () => {
      this.handledAtMs = machineMs();
      return Promise.resolve(1);
    });
  }

  async submitInLoop(calls: number): Promise<number> {
    return medianMs(await this.call('submit', calls, 0));
  }

  async submitWhenIdle(calls: number): Promise<number> {
    return medianMs(await this.call('submit', calls, IDLE_MS));
  }

  async runInLoop(calls: number): Promise<number> {
    return medianMs(await this.call('run', calls, 0));
  }

  runWhenIdle(calls: number): Promise<CallTimes[]> {
    return this.call('run', calls, IDLE_MS);
  }

  private async call(method: keyof Connection, calls: number, pauseMs: number): Promise<CallTimes[]> {
    const connection = await this.connection;
    const times: CallTimes[] = [];
    while (times.length < calls) {
      this.submitted += 1;
      const payload = { text: String(this.submitted).padEnd(PAYLOAD_TEXT_LENGTH, 'x') };
      const calledAtMs = machineMs();
      await connection[method](payload);
      times.push({ calledAtMs, handledAtMs: this.handledAtMs, answeredAtMs: machineMs() });
      if (pauseMs > 0) await pause(pauseMs);
    }
    return times;
  }
}

function medianMs(times: readonly CallTimes[]): number {
  return median(times.map(({ calledAtMs, answeredAtMs }) => answeredAtMs - calledAtMs));
}
