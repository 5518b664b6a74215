import type { Row } from '../report.js';
import { measureLostWorkers } from './lost-worker.js';
import { measureSickWorker } from './sick-worker.js';
import { measureSlowWorker } from './slow-worker.js';

/** How soon work goes on when a worker is lost, sick or slow. The end-to-end tests cause the same faults and check the outcome. */
export async function measureRecovery(): Promise<Row[]> {
  return [...(await measureLostWorkers()), ...(await measureSickWorker()), ...(await measureSlowWorker())];
}
