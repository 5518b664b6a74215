import type { Row } from '../report.js';
import { compareCommands } from './commands.js';
import { compareJobQueues } from './job-queues.js';
import type { JobQueueOptions } from './job-queues.js';
import { installPeers } from './servers.js';
import { synodBuilds } from './synod-builds.js';

export interface PeersOptions extends Omit<JobQueueOptions, 'jobs'> {
  /** The number of jobs that a turn submits in batches. Default: 10,000. */
  readonly jobs: number | undefined;
  readonly commands: number;
  readonly beside: string | undefined;
}

/** Compares Synod on equal terms with job libraries on Redis and Postgres, and with `xargs`. */
export async function measurePeers({ jobs = 10_000, commands, beside, ...options }: PeersOptions): Promise<Row[]> {
  const builds = synodBuilds(beside);
  const systems = { builds, peers: installPeers('redis', 'postgres') };
  return [
    ...(await compareJobQueues(1, systems, { ...options, jobs })),
    ...(await compareJobQueues(3, systems, { ...options, jobs })),
    ...(await compareCommands(builds, commands, options.rounds)),
  ];
}
