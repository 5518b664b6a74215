import { join } from 'node:path';
import type { ClusterOptions, LocalCluster } from '../../harness/cluster.js';
import { ROOT } from '../../harness/processes.js';
import type { Replay } from './checkpoints.js';
import { DIRECTORY_VARIABLE } from './effects.js';
import type { ByWorkload } from './workloads/all-workloads.js';

/** The folder of the stored clusters. Each is a `NAME.tar.gz` of its directories and its `recording.json`. */
export const CLUSTERS = join(ROOT, 'tools/e2e/src/upgrades/stored/clusters');

/** The bodies of HTTP responses, by the path of the request. */
export type Reads = Readonly<Record<string, unknown>>;

/** What a stored cluster's release has answered. Nothing here comes from the version that is tested. */
export interface Recording {
  readonly commit: string;
  readonly featureLevel: number;
  readonly killedAtMs: number;
  /** What each member of the release has replayed after the kill. */
  readonly replays: Readonly<Record<string, Replay>>;
  /** Jobs, queues and schedules. They were read before the backup, and didn't change until the kill. */
  readonly reads: Reads;
  /** The archived output of jobs. */
  readonly output: Reads;
  /** The command whose result is only in the agent's spool. */
  readonly unreported: string;
  /** The commands that the cluster acknowledged under the load that it was killed in. */
  readonly acknowledged: readonly string[];
  /** What each workload has returned from `store`. */
  readonly stored: ByWorkload;
  /** What each workload has returned from `finish`, when the release itself opened a copy of the killed cluster. */
  readonly outcomes: ByWorkload;
}

/** The result of the unreported command. */
export const UNREPORTED_OUTPUT = 'unreported 42';

/** The options that a stored cluster has in every version. */
export const STORED_OPTIONS: ClusterOptions = {
  coordinators: 3,
  agents: 1,
  coordinatorArgs: ['--keep-logs-mib', '64'],
};

/** Returns a command prefix with the variables of a stored cluster's processes. More variables may follow it. */
export function withVariables({ directory }: LocalCluster): string[] {
  // Releases without a value store ignore its variable.
  return ['env', `SYNOD_VALUE_STORE=${join(directory, 'values')}`, `${DIRECTORY_VARIABLE}=${directory}`];
}

/** Sends a GET request for each path to a coordinator's HTTP server. Throws if one is refused. */
export async function read(url: string, paths: readonly string[]): Promise<Reads> {
  const reads: Record<string, unknown> = {};
  for (const path of paths) {
    const response = await fetch(`${url}${path}`);
    if (!response.ok) throw new Error(`GET ${path} was refused: ${await response.text()}`);
    const isJson = response.headers.get('content-type')?.startsWith('application/json');
    reads[path] = isJson ? await response.json() : await response.text();
  }
  return reads;
}
