import { setTimeout as pause } from 'node:timers/promises';
import type { Figures } from '../comparison.js';
import type { Place } from '../peers/job-library.js';
import { withResources } from '../peers/resources.js';
import { WorkloadProcess } from '../peers/workload-process.js';
import type { Backend } from './bullmq-application.js';
import { BULLMQ_CASES } from './bullmq-cases.js';
import type { BullMqWorkloads } from './bullmq-workloads.js';
import { CpuMeter } from './cpu-meter.js';

const IDLE_WORKERS = 200;
/** How long the workers idle before they are measured, so that their start doesn't count. */
const SETTLE_MS = 2_000;
const IDLE_MS = 5_000;

/** Measures BullMQ's calls, and then its idle workers. */
export function measureBullMqCalls(backend: Backend, place: Place, serverPid: number): Promise<Figures> {
  return withResources(async (keep) => {
    const program = keep(new WorkloadProcess<BullMqWorkloads>('breadth-bullmq', backend, place));
    const meter = new CpuMeter([serverPid, program.pid]);
    const figures: Record<string, number> = {};
    for (const [index, { name, calls }] of BULLMQ_CASES.entries()) {
      await program.call('prepare', index);
      const { cpuMs } = await meter.measure(() => program.call('run', calls));
      await program.call('check');
      figures[`BullMQ: ${name}`] = cpuMs / calls;
    }

    await program.call('startIdleWorkers', IDLE_WORKERS);
    await pause(SETTLE_MS);
    const { cpuMs, elapsedMs } = await meter.measure(() => pause(IDLE_MS));
    figures[`BullMQ: ${IDLE_WORKERS} idle workers, for a second`] = (1_000 * cpuMs) / elapsedMs;
    return figures;
  });
}
