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

interface Workload {
  readonly name: string;
  /** The jobs in a round. Rounds are short, so that even on a slow machine some meet no heartbeat or checkpoint. */
  readonly jobs: number;
  readonly run: (jobs: number) => Promise<unknown>;
  /** The processes that take part, by their role. */
  readonly counters: Readonly<Record<string, Counter>>;
}

const ROUNDS = 8;

/** Runs each workload on a new cluster of this setup. The keys of the result are like `lone job, worker`. */
export async function countWorkloads(setup: Setup, keep: Keep): Promise<Map<string, Summary>> {
  const summaries = new Map<string, Summary>();
  for (const workload of await startWorkloads(setup, keep)) {
    for (const [role, rounds] of await runRounds(workload)) {
      summaries.set(`${workload.name}, ${role}`, summarize(rounds, workload.jobs));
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

/** Returns the readings of each role. */
async function runRounds({ jobs, run, counters }: Workload): Promise<Map<string, Reading[]>> {
  const roles = Object.entries(counters).map(([role, read]) => ({ role, read, rounds: [] as Reading[] }));
  for (let round = 0; round <= ROUNDS; round++) {
    await run(jobs);
    await Promise.all(roles.map(async ({ read, rounds }) => rounds.push(await read())));
  }
  // The first round opens connections and fills caches.
  return new Map(roles.map(({ role, rounds }) => [role, rounds.slice(1)]));
}

function withProbe(_id: string, directory: string): string[] {
  return ['env', ...Object.entries(probeVariables(directory)).map((variable) => variable.join('='))];
}

async function readNode(directory: string, pid: number): Promise<Reading> {
  const { functions, allocatedBytes } = await readProbe(directory, pid);
  return { sites: functions.map(callSiteOf), allocatedBytes };
}

async function readPython(submitter: PythonProcess): Promise<Reading> {
  return { sites: JSON.parse(await submitter.ask('read')) as CallSite[], allocatedBytes: undefined };
}
