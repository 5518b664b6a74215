import { measureArray } from './array.js';
import { measureFlood } from './backlog/flood.js';
import { measureRestart } from './backlog/restart.js';
import { measureBreadth } from './breadth/breadth.js';
import { measureConsole } from './console/console.js';
import { measureCounts } from './counts/counts.js';
import type { Grouping } from './counts/summary.js';
import { measureDisaster } from './disaster.js';
import { measureDurable } from './durable/durable.js';
import { measureSleepers } from './durable/sleepers.js';
import { measureWindow } from './durable/window.js';
import { measureFailover } from './failover.js';
import { measureFair } from './fair/fair.js';
import { measureFdatasync } from './fdatasync.js';
import { measureHolds } from './holds/holds.js';
import { measureLarge } from './large.js';
import { measureLargeWorkflow } from './large-workflow/large-workflow.js';
import { measureLife, measureSecured, measureWithRedis } from './life/life.js';
import { measureNotifications } from './notifications.js';
import { measureOneAtATime } from './one-at-a-time/one-at-a-time.js';
import { measureTimeline } from './one-at-a-time/timeline.js';
import { measureOrdinary } from './ordinary/ordinary.js';
import type { OrdinaryOptions } from './ordinary/ordinary.js';
import { measureOutput } from './output.js';
import { measurePeers } from './peers/peers.js';
import { measurePlacement } from './placement/placement-rows.js';
import { measureCelery } from './python/celery.js';
import { measurePython } from './python/python.js';
import { measureRecovery } from './recovery/recovery.js';
import type { Row } from './report.js';
import { measureSoak } from './soak/soak.js';
import { measureStalls } from './stalls/stalls.js';
import type { StallCaseName } from './stalls/stalls.js';
import { measureStores } from './stores.js';

export interface BenchOptions extends OrdinaryOptions {
  readonly rounds: number;
  readonly jobs: number | undefined;
  readonly warmUp: number;
  readonly beside: string | undefined;
  readonly plainSeconds: number;
  readonly loneJobs: number;
  readonly calls: number;
  readonly coordinators: number | undefined;
  readonly commands: number;
  readonly processes: number;
  readonly minutes: number;
  readonly kills: number;
  readonly faultSeconds: number;
  readonly backlogJobs: number;
  readonly docs: string | undefined;
  readonly outputMib: number;
  readonly files: number;
  readonly case: StallCaseName | undefined;
  readonly scale: number | undefined;
  readonly statePercent: number;
  readonly by: Grouping | undefined;
  readonly record: boolean;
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
  array: {
    summary: 'an array of a million beside jobs in batches of 100; another whose leader is killed',
    byDefault: false,
    measure: measureArray,
  },
  ordinary: {
    summary: 'workers with 1, 10 and 50 slots on a backlog of short jobs, beside BullMQ and Celery',
    byDefault: false,
    measure: measureOrdinary,
  },
  fair: {
    summary: "BullMQ and Celery on Redis and in a fair queue: small customers behind a large one, and the queue's rate",
    byDefault: false,
    measure: measureFair,
  },
  peers: {
    summary: 'Synod beside BullMQ, graphile-worker and pg-boss, with one copy and with three; commands beside xargs',
    byDefault: false,
    measure: measurePeers,
  },
  single: {
    summary: 'one job at a time, beside BullMQ: submit in a loop, submit to an idle system, submit to result',
    byDefault: false,
    measure: measureOneAtATime,
  },
  timeline: {
    summary: "one job's way through client, coordinators and worker: when each message and each flush happens",
    byDefault: false,
    measure: measureTimeline,
  },
  counts: {
    summary: 'the function calls and allocated bytes of coordinators, client and worker for each job',
    byDefault: false,
    measure: measureCounts,
  },
  python: {
    summary: "Synod's Python library beside Celery and RQ on Redis, with the same number of processes",
    byDefault: false,
    measure: measurePython,
  },
  celery: {
    summary: 'one Celery application on Synod and on Redis: backlogs, latency, a chord, and the memory of its worker',
    byDefault: false,
    measure: measureCelery,
  },
  breadth: {
    summary: 'the CPU time of pages, counts, bulk calls, schedulers, groups, tables and idle workers, beside Redis',
    byDefault: false,
    measure: measureBreadth,
  },
  durable: {
    summary: 'handlers with 1, 3 and 9 durable steps beside DBOS, Restate and Temporal, with one copy and with three',
    byDefault: false,
    measure: measureDurable,
  },
  window: {
    summary: 'a handler keeps four of 400 calls open with start and select, beside four plain jobs at a time',
    byDefault: false,
    measure: measureWindow,
  },
  sleepers: {
    summary: 'a million jobs make two durable steps and sleep on one coordinator: its memory, also after a restart',
    byDefault: false,
    measure: measureSleepers,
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
  holds: {
    summary: 'every RPC on one large state: the longest time for which each holds the main thread',
    byDefault: false,
    measure: measureHolds,
  },
  stalls: {
    summary:
      'a bulk deletion, a change of priority, lost workers, a flood of due jobs: the longest time without an answer',
    byDefault: false,
    measure: measureStalls,
  },
  soak: {
    summary: 'mixed work at a steady rate, while workers and clients come and go: whether anything keeps growing',
    byDefault: false,
    measure: measureSoak,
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
