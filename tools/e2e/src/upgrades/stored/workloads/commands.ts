import type { JobSpec } from '@synod/client';
import { command, commandOutcomes } from '../effects.js';
import { DAY_MS, type Workload } from './workload.js';

/** More than fits into a job's record, so that the output is archived. */
const LONG_OUTPUT = 'seq 6000; echo warning >&2';

export interface Stored {
  readonly held: readonly string[];
  readonly delayed: string;
  readonly failed: string;
}

/** Finished commands with their output, a dead letter, a delayed command, a paused queue and a schedule. */
export const commands: Workload<Stored> = {
  sinceLevel: 1,

  async store({ cluster }) {
    const { client } = cluster;
    const submit = async (spec: JobSpec) => (await client.submit(spec)).jobId;
    const printing = await submit({ ...command(LONG_OUTPUT), queue: 'output', labels: { team: 'grüße' } });
    const failed = await submit({ exec: { command: 'sh', args: ['-c', 'test $SYNOD_ATTEMPT -gt 1'] } });
    const cancelled = await submit({ ...command(), delayMs: DAY_MS });
    await client.cancel(cancelled);
    // The library of 0.1 describes a schedule in another way than later ones, but the command line is the same.
    await cluster.cli(['schedule', 'create', 'leap-day', '--cron', '0 3 29 2 *', '--', 'true'], { apps: cluster.apps });
    const { jobId: run = '' } = await client.schedules.trigger('leap-day');
    for (const jobId of [printing, failed, cancelled, run]) await client.wait(jobId);

    await client.queues.set('held', { maxRunning: 2 });
    await client.queues.pause('held');
    const held = await client.submitMany([0, 5, 9].map((priority) => ({ ...command(), queue: 'held', priority })));
    const { jobId: delayed } = await client.submit({ ...command(), delayMs: DAY_MS }, { idempotencyKey: 'delayed' });
    return { held, delayed, failed };
  },

  async finish({ cluster }, { held, delayed, failed }) {
    const { client } = cluster;
    const repeated = await client.submit({ ...command(), delayMs: DAY_MS }, { idempotencyKey: 'delayed' });
    await client.queues.resume('held');
    await client.retry(delayed);
    await client.retry(failed);
    const { jobId: run = '' } = await client.schedules.trigger('leap-day');
    return {
      repeatedSubmission: repeated.jobId,
      commands: await commandOutcomes(cluster, [...held, delayed]),
      retried: (await client.wait(failed)).attempts.map(({ state }) => state),
      newRun: (await client.wait(run)).state,
    };
  },
};
