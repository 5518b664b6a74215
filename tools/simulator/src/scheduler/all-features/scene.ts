import type { SeededRandom } from '@synod/testkit';
import type { ApiClient } from './api-client.js';

export const QUEUES = ['default', 'narrow', 'team'] as const;
export const SCHEDULES = ['nightly', 'deploy', 'reports/daily'] as const;
export const WORKDAY_SETS = ['bank', 'office'] as const;
export const NOTIFICATIONS = ['on-call', 'team'] as const;

/** What the simulated users share. */
export interface Scene {
  readonly api: ApiClient;
  readonly random: SeededRandom;
  readonly wait: (delayMs: number) => Promise<void>;
  /** The time of the latest log entry. */
  readonly timeMs: () => number;
  readonly workerIds: readonly string[];
  /** The jobs that the cluster has acknowledged, oldest first. */
  readonly jobIds: string[];
  /** The ids of the bundles that have been uploaded. */
  readonly bundles: string[];
  /** Returns a number that no other request has used, for idempotency keys. */
  readonly nextNumber: () => number;
}

/** One thing that a user does, which may take several requests. */
export type Action = (scene: Scene) => Promise<unknown>;

/** Picks one of the latest jobs. */
export function recentJob({ random, jobIds }: Scene): string {
  return jobIds.length === 0 ? 'j000000000000000' : random.pick(jobIds.slice(-20));
}

export function acknowledge({ jobIds }: Scene, ...acknowledged: readonly (string | undefined)[]): void {
  for (const jobId of acknowledged) if (jobId) jobIds.push(jobId);
}
