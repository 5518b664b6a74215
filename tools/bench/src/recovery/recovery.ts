import type { Row } from '../report.js';
import { measureLostWorkers } from './lost-worker.js';
import { measureSickWorker } from './sick-worker.js';
import { measureSlowWorker } from './slow-worker.js';

/**
 * Measures how soon work resumes when a worker is lost, unhealthy or slow. The end-to-end tests cause the same faults
 * and check only the outcome.
 */
export async function measureRecovery(): Promise<Row[]> {
  return [...(await measureLostWorkers()), ...(await measureSickWorker()), ...(await measureSlowWorker())];
}
