import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Job } from '@synod/client';
import { killOnExit } from '../../../harness/leftovers.js';
import { ROOT, runToEnd } from '../../../harness/processes.js';
import { until } from '../../../harness/until.js';
import { DIRECTORY_VARIABLE, effectsOf } from '../effects.js';
import type { Installation, Workload } from './workload.js';

const APPLICATION = join(ROOT, 'tools/e2e/src/upgrades/stored/celery');
/** The five tasks that are sent, and the second task of the chain. */
const ALL_JOBS = 6;

/** Celery's tasks: one that has finished, one that waits for its retry, one with a countdown, a plain one and a chain. */
export const celery: Workload<null> = {
  sinceLevel: 15,

  async store(installation) {
    await send(installation, 'started');
    await workUntil(installation, (jobs) =>
      jobs.every(({ state, attempts }) => state === 'succeeded' || (state === 'waiting' && attempts.length > 0)),
    );
    await send(installation, 'unstarted');
    return null;
  },

  async finish(installation) {
    const { cluster } = installation;
    for (const { jobId, state } of await jobsOf(installation)) {
      if (state === 'waiting') await cluster.client.retry(jobId);
    }
    await workUntil(installation, (jobs) => jobs.filter(({ state }) => state === 'succeeded').length >= ALL_JOBS);
    return effectsOf(cluster)
      .filter((line) => line.startsWith('celery '))
      .sort();
  },
};

async function send(installation: Installation, which: 'started' | 'unstarted'): Promise<void> {
  const env = { ...environmentOf(installation), SYNOD_ADDRESS: urlsOf(installation) };
  const { status, stderr } = await runToEnd(installation.python.path, ['-m', 'tasks', which], { env });
  if (status !== 0) throw new Error(`Celery's tasks were not sent: ${stderr}`);
}

/** Runs a worker until the jobs of Celery's queue meet the condition. */
async function workUntil(installation: Installation, isDone: (jobs: readonly Job[]) => boolean): Promise<void> {
  const args = ['-m', 'synod', 'worker', '--celery', 'tasks:app', '--processes', '1'];
  args.push('--address', installation.cluster.addresses.join(','), '--submit-address', urlsOf(installation));
  const env = { ...process.env, ...environmentOf(installation) };
  const worker = spawn(installation.python.path, args, { env, stdio: ['ignore', 'ignore', 'pipe'] });
  killOnExit(worker);
  const exited = once(worker, 'exit');
  let stderr = '';
  worker.stderr.on('data', (data: Buffer) => (stderr += data.toString()));
  try {
    await until("Celery's tasks", async () => {
      if (isDone(await jobsOf(installation))) return true;
      throw new Error(`the worker has printed: ${stderr}`);
    });
  } finally {
    worker.kill('SIGTERM');
    await exited;
  }
}

async function jobsOf({ cluster }: Installation): Promise<Job[]> {
  const jobs: Job[] = [];
  for await (const job of cluster.client.list({ queue: 'celery' })) jobs.push(job);
  return jobs;
}

function urlsOf({ cluster }: Installation): string {
  const running = cluster.coordinatorIds().filter((id) => cluster.pids().has(id));
  return running.map((id) => cluster.httpOf(id)).join(',');
}

function environmentOf({ cluster, python }: Installation): NodeJS.ProcessEnv {
  return {
    PYTHONPATH: [APPLICATION, ...python.folders].join(':'),
    // Compiling Celery takes seconds, so the bytecode is kept.
    PYTHONDONTWRITEBYTECODE: '',
    [DIRECTORY_VARIABLE]: cluster.directory,
  };
}
