import { setTimeout as pause } from 'node:timers/promises';
import { defineHandler, SynodWorker } from '@synod/client';
import type { SynodClient } from '@synod/client';
import { LocalCluster } from '@synod/e2e';
import { comparedRows, takeTurns } from '../comparison.js';
import { withResources } from '../peers/resources.js';
import type { Row } from '../report.js';
import type { DurableOptions } from './durable.js';

const JOBS = 400;
const JOB_MS = 50;
const WINDOW = 4;
const RATE = 'jobs';

const work = defineHandler<number, null>('work');
const runAll = defineHandler<null, null>('run-all');

const HANDLERS = [
  work.handler(() => pause(JOB_MS, null)),
  runAll.handler(async ({ start, select }) => {
    let calls: Awaited<ReturnType<typeof start>>[] = [];
    let started = 0;
    for (let finished = 0; finished < JOBS; finished += 1) {
      for (; started < JOBS && calls.length < WINDOW; started += 1) {
        calls.push(await start(`start-${started}`, work.job(started)));
      }
      const first = await select(`next-${finished}`, { calls });
      calls = calls.filter((call) => first.kind !== 'call' || call !== first.call);
    }
    return null;
  }),
];

/** Compares a handler that keeps four calls open by `start` and `select` with a program that keeps four jobs open. */
export function measureWindow({ rounds, coordinators = 1 }: DurableOptions): Promise<Row[]> {
  const scenario = `${JOBS} jobs of ${JOB_MS} ms, ${WINDOW} at a time`;
  return withResources(async (keep) => {
    const { addresses, client } = keep(await LocalCluster.start({ coordinators, agents: 0 }));
    await keep(new SynodWorker({ addresses, capacity: 2 * WINDOW, handlers: HANDLERS })).start();
    const contenders = [
      { name: 'plain jobs', run: () => runPlainJobs(client) },
      { name: 'start and select', run: () => client.run(runAll.job(null)) },
    ];
    const results = await takeTurns(scenario, contenders, rounds, async ({ run }) => {
      const fromMs = performance.now();
      await run();
      return { [RATE]: JOBS / ((performance.now() - fromMs) / 1_000) };
    });
    return comparedRows(scenario, RATE, 'jobs/s', results);
  });
}

async function runPlainJobs(client: SynodClient): Promise<void> {
  const runInTurn = async (): Promise<void> => {
    for (let index = 0; index < JOBS / WINDOW; index += 1) await client.run(work.job(index));
  };
  await Promise.all(Array.from({ length: WINDOW }, runInTurn));
}
