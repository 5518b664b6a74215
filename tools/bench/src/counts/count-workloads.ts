import { setTimeout as pause } from 'node:timers/promises';
import { LocalCluster } from '@synod/e2e';
import type { Setup } from '../one-at-a-time/setups.js';
import type { Keep } from '../peers/resources.js';
import { WorkloadProcess } from '../peers/workload-process.js';
import { installSynod } from '../python/environment.js';
import { PythonProcess } from '../python/python-process.js';
import { callSiteOf } from './call-sites.js';
import type { CallSite } from './call-sites.js';
import type { CountedClient, CountedWorker } from './counted-programs.js';
import { probeVariables, readProbe } from './probe-socket.js';
import { summarize } from './summary.js';
import type { Reading, Summary } from './summary.js';

/** Returns what a process has done since the last call. */
type Counter = () => Promise<Reading>;
type Readings = ReadonlyMap<Counter, Reading>;

interface Workload {
  readonly name: string;
  /** The jobs in a round. Rounds are short, so that even on a slow machine some meet no checkpoint. */
  readonly jobs: number;
  readonly run: (jobs: number) => Promise<unknown>;
  /** The processes that take part, by their role. */
  readonly counters: Readonly<Record<string, Counter>>;
}

const ROUNDS = 8;
/** How long the processes are watched without any job. It is a multiple of the interval of heartbeats. */
const IDLE_MS = 2_000;

/** Runs each workload on a new cluster of this setup. The keys of the result are like `lone job, worker`. */
export async function countWorkloads(setup: Setup, keep: Keep): Promise<Map<string, Summary>> {
  const workloads = await startWorkloads(setup, keep);
  const idle = await readIdle(new Set(workloads.flatMap(({ counters }) => Object.values(counters))));
  const summaries = new Map<string, Summary>();
  for (const workload of workloads) {
    const rounds = await runRounds(workload);
    for (const [role, counter] of Object.entries(workload.counters)) {
      const readings = rounds.map((round) => round.get(counter) as Reading);
      summaries.set(`${workload.name}, ${role}`, summarize(readings, idle.get(counter) as Reading, workload.jobs));
    }
  }
  return summaries;
}

async function startWorkloads({ coordinators, checkout, apps, packages }: Setup, keep: Keep): Promise<Workload[]> {
  const python = installSynod(checkout);
  const cluster = keep(await LocalCluster.start({ coordinators, agents: 0, apps, coordinatorWrapper: withProbe }));
  const leader = await cluster.leader();
  const follower = cluster.coordinatorIds().find((id) => id !== leader);
  const place = { addresses: [cluster.addressOf(leader)], packages };
  const variables = probeVariables(cluster.directory);
  const client = keep(new WorkloadProcess<CountedClient>('counted', 'client', place, variables));
  const worker = keep(new WorkloadProcess<CountedWorker>('counted', 'worker', place, variables));
  const submitter = keep(new PythonProcess(python, ['count_calls.py'], { SERVER_URL: cluster.httpOf(leader) }));
  await worker.call('start');
  await client.call('runAlone', 1);

  const counterOf = (process: { readonly pid: number }) => () => readNode(cluster.directory, process.pid);
  const ofCoordinators =
    follower === undefined
      ? { coordinator: counterOf(cluster.process(leader)) }
      : { leader: counterOf(cluster.process(leader)), follower: counterOf(cluster.process(follower)) };
  const counters = { ...ofCoordinators, client: counterOf(client), worker: counterOf(worker) };
  return [
    { name: 'lone job', jobs: 20, run: (jobs) => client.call('runAlone', jobs), counters },
    { name: 'job in a batch', jobs: 200, run: (jobs) => client.call('runInBatches', jobs), counters },
    // No worker runs these jobs. They come last, because ready jobs change how the coordinators treat all others.
    {
      name: 'submit from Python',
      jobs: 20,
      run: (jobs) => submitter.ask(`submit ${jobs}`),
      counters: { ...ofCoordinators, client: () => readPython(submitter) },
    },
  ];
}

async function readIdle(counters: Iterable<Counter>): Promise<Readings> {
  await readAll(counters);
  await pause(IDLE_MS);
  return readAll(counters);
}

async function runRounds({ jobs, run, counters }: Workload): Promise<Readings[]> {
  const rounds: Readings[] = [];
  while (rounds.length <= ROUNDS) {
    await run(jobs);
    rounds.push(await readAll(Object.values(counters)));
  }
  // The first round opens connections and fills caches.
  return rounds.slice(1);
}

async function readAll(counters: Iterable<Counter>): Promise<Readings> {
  return new Map(await Promise.all([...counters].map(async (read) => [read, await read()] as const)));
}

function withProbe(_id: string, directory: string): string[] {
  return ['env', ...Object.entries(probeVariables(directory)).map((variable) => variable.join('='))];
}

async function readNode(directory: string, pid: number): Promise<Reading> {
  const { functions, allocatedBytes, elapsedMs } = await readProbe(directory, pid);
  return { sites: functions.map(callSiteOf), allocatedBytes, elapsedMs };
}

/** The Python client has no timers. */
async function readPython(submitter: PythonProcess): Promise<Reading> {
  return { sites: JSON.parse(await submitter.ask('read')) as CallSite[], allocatedBytes: undefined, elapsedMs: 0 };
}
