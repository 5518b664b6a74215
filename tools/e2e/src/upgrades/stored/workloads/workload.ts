import type * as Client from '@synod/client';
import type * as Backend from '@synod/client/bullmq';
import type * as Bullmq from 'bullmq';
import type { LocalCluster } from '../../../harness/cluster.js';

/** A cluster with the libraries of the same version: a release's in the recorder, and today's in the tests. */
export interface Installation {
  readonly cluster: LocalCluster;
  readonly library: typeof Client;
  /** Loads BullMQ and its backend, which the first releases lack. */
  readonly bullmq: () => typeof Backend & typeof Bullmq;
  /** The Python to run, and the folders that it searches before its own packages. */
  readonly python: { readonly path: string; readonly folders: readonly string[] };
}

/**
 * Work that a cluster has not finished when it is killed. The recorder lets the release finish a copy of the cluster,
 * and the tests expect the same outcome from today's version.
 */
export interface Workload<Stored = unknown> {
  /** The lowest feature level that has what the workload uses. */
  readonly sinceLevel: number;
  /** The highest feature level that needs the workload. Default: no limit. */
  readonly throughLevel?: number;
  /** Leaves unfinished jobs that don't change by themselves. Returns what `finish` needs to know, as JSON data. */
  store(installation: Installation): Promise<Stored>;
  /** Lets the jobs finish. Returns their outcome as JSON data that is the same in every run. */
  finish(installation: Installation, stored: Stored): Promise<unknown>;
}

export const DAY_MS = 86_400_000;
