import { measureAgents } from './agents.js';
import { measureArray } from './array.js';
import { measureBacklog } from './backlog/backlog.js';
import { measureFlood } from './backlog/flood.js';
import { measureRestart } from './backlog/restart.js';
import { measureChurn } from './churn.js';
import { measureConsole } from './console/console.js';
import { measureDisaster } from './disaster.js';
import { measureFailover } from './failover.js';
import { measureFdatasync } from './fdatasync.js';
import { measureLarge } from './large.js';
import { measureLargeWorkflow } from './large-workflow/large-workflow.js';
import { measureLife, measureSecured, measureWithRedis } from './life/life.js';
import { measureNotifications } from './notifications.js';
import { measureOutages } from './outages.js';
import { measureOutput } from './output.js';
import { measureSustained } from './life/sustained.js';
import { measureLog } from './log/log.js';
import { measurePeers } from './peers/peers.js';
import { measurePlacement } from './placement/placement-rows.js';
import { measurePython } from './python/python.js';
import { measureRecovery } from './recovery/recovery.js';
import type { Row } from './report.js';
import { measureSnapshot } from './snapshot.js';
import { measureStores } from './stores.js';
import { measureSubmit } from './submit.js';

export interface BenchOptions {
  readonly rounds: number;
  readonly jobs: number | undefined;
  readonly warmUp: number;
  readonly beside: string | undefined;
  readonly plainSeconds: number;
  readonly loneJobs: number;
  readonly commands: number;
  readonly processes: number;
  readonly kills: number;
  readonly pauses: number;
  readonly minutes: number;
  readonly waitingJobs: number;
  readonly backlogJobs: number;
  readonly docs: string | undefined;
  readonly agents: number;
  readonly outputMib: number;
  readonly files: number;
}

export interface Scenario {
  readonly summary: string;
  /** Whether the scenario runs when the command line names none. */
  readonly byDefault: boolean;
  readonly measure: (options: BenchOptions) => Promise<Row[]>;
}

/** All scenarios, keyed by their name on the command line. */
export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  life: {
    summary: 'the whole life of jobs, in batches and one by one; with --beside, of two builds in turn',
    byDefault: true,
    measure: measureLife,
  },
  secured: {
    summary: 'the same with TLS and tokens, in turn with an open cluster',
    byDefault: false,
    measure: measureSecured,
  },
  redis: {
    summary: 'the same with Redis as task store, in turn with a cluster without',
    byDefault: false,
    measure: measureWithRedis,
  },
  sustained: {
    summary: 'a million jobs, 10,000 at a time, beside a burst of 10,000: rate and memory as it goes on',
    byDefault: false,
    measure: measureSustained,
  },
  array: {
    summary: 'an array of a million beside jobs in batches of 100; another whose leader is killed',
    byDefault: false,
    measure: measureArray,
  },
  peers: {
    summary: 'Synod beside BullMQ, graphile-worker and pg-boss, with one copy and with three; commands beside xargs',
    byDefault: false,
    measure: measurePeers,
  },
  python: {
    summary: "Synod's Python library beside Celery and RQ on Redis, with the same number of processes",
    byDefault: false,
    measure: measurePython,
  },
  log: {
    summary: 'the replicated log beside etcd: confirmed writes of one size, in turn',
    byDefault: false,
    measure: measureLog,
  },
  submit: {
    summary: 'submission alone: the bare stream of the API beside the client library',
    byDefault: false,
    measure: measureSubmit,
  },
  large: {
    summary: 'files of 10,000 jobs beside single submissions: what they do to others and to the leader',
    byDefault: false,
    measure: measureLarge,
  },
  workflow: {
    summary: 'a workflow of 10,000 steps through every call that carries it: the longest turn of the event loop',
    byDefault: false,
    measure: measureLargeWorkflow,
  },
  failover: {
    summary: 'the leader killed, stopped and cut off: time to the next acknowledgement',
    byDefault: false,
    measure: measureFailover,
  },
  recovery: {
    summary: 'a worker killed, frozen, cut off, unhealthy or slow: time until its jobs run elsewhere, or it is back',
    byDefault: false,
    measure: measureRecovery,
  },
  outages: {
    summary: 'Consul down, then Redis, memcached and ZooKeeper: jobs a second before and meanwhile',
    byDefault: false,
    measure: measureOutages,
  },
  console: {
    summary: 'the console in Chromium: first page, a flood of events, CPU, a log of 1 GiB',
    byDefault: false,
    measure: ({ jobs, rounds, outputMib }) => measureConsole({ jobs, rounds, logMib: outputMib }),
  },
  notifications: {
    summary: 'a failing schedule reported by webhook, Slack and mail, also while the leader is killed',
    byDefault: false,
    measure: ({ kills }) => measureNotifications(kills),
  },
  churn: {
    summary: 'three members become five and five three, every 10 s under load, with and without kills',
    byDefault: false,
    measure: measureChurn,
  },
  snapshot: {
    summary: 'a member that is behind the trimmed log comes back under load',
    byDefault: false,
    measure: measureSnapshot,
  },
  backlog: {
    summary: 'a million separate jobs wait: memory of coordinators, time of the planner',
    byDefault: false,
    measure: measureBacklog,
  },
  restart: {
    summary: 'a million jobs wait on one coordinator: its memory, a restart, a search, the first 100,000 in order',
    byDefault: false,
    measure: measureRestart,
  },
  flood: {
    summary: 'a million jobs fall due in one second: the time until all are ready, and whether the leader stays',
    byDefault: false,
    measure: measureFlood,
  },
  disaster: {
    summary: 'a million separate jobs wait: a backup, a lost member replaced, a cluster restored',
    byDefault: false,
    measure: measureDisaster,
  },
  stores: {
    summary: 'a million finished jobs on their way into Redis, which is full, killed and failed over meanwhile',
    byDefault: false,
    measure: measureStores,
  },
  agents: {
    summary: '2,000 agents: what heartbeats cost, a dead leader, 200 dead agents',
    byDefault: false,
    measure: measureAgents,
  },
  output: {
    summary: 'a job that prints 1 GiB: CPU and memory of agent, guard and coordinators',
    byDefault: false,
    measure: measureOutput,
  },
  placement: {
    summary: 'placement algorithms and policies side by side, without a cluster',
    byDefault: false,
    measure: (options) => Promise.resolve(measurePlacement(options)),
  },
};

/**
 * Runs the named scenarios. The disk's flush latency is measured before and after, to reveal a change during the run.
 */
export async function measure(names: readonly string[], options: BenchOptions): Promise<Row[]> {
  const rows: Row[] = measureFdatasync();
  for (const name of names) rows.push(...((await SCENARIOS[name]?.measure(options)) ?? []));
  return [...rows, ...measureFdatasync()];
}
