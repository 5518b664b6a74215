import type { JobSpec } from '@synod/client';
import { until } from '../../../harness/until.js';
import { command, commandOutcome } from '../effects.js';
import type { Workload } from './workload.js';

const QUEUE = 'later-steps';

const HALF_DONE: JobSpec = {
  workflow: {
    steps: [
      { name: 'list', job: command('seq 2 > "$SYNOD_RESULT"') },
      { name: 'each', job: { ...command('echo "$SYNOD_ITEM"'), queue: QUEUE }, forEach: 'list' },
      { name: 'last', job: command(), needs: { each: 'succeeded' } },
    ],
  },
};

/** A workflow that feature level 10 decides differently, so it must be replayed by the rules of its own level. */
export const DECIDED_BY_LEVEL: JobSpec = {
  workflow: {
    steps: [
      { name: 'version', job: command('echo 3.1 > "$SYNOD_RESULT"') },
      { name: 'compare', job: command(), when: 'version == "3.10"' },
      { name: 'items', job: command('test $SYNOD_ITEM = 1'), items: ['1', '2'] },
      { name: 'fails', job: command('echo no; false') },
      { name: 'handles', job: command(), needs: { fails: 'succeeded' } },
    ],
  },
};

/** A failed workflow, a workflow that has finished its first step, an array that has not begun, and a workflow's schedule. */
export const workflows: Workload<{ workflow: string; array: string }> = {
  sinceLevel: 9,

  async store({ cluster: { client } }) {
    await client.queues.pause(QUEUE);
    await client.schedules.set('workflow', { cron: '0 3 29 2 *', job: HALF_DONE });
    const tasks = { ...command('echo "$SYNOD_ARRAY_INDEX"'), queue: QUEUE, array: { size: 3, maxRunning: 2 } };
    const [failed = '', workflow = '', array = ''] = await client.submitMany([DECIDED_BY_LEVEL, HALF_DONE, tasks]);
    await client.wait(failed);
    await until('the second step', async () => (await client.get(`${workflow}.each.1`)).state === 'ready' || undefined);
    return { workflow, array };
  },

  async finish({ cluster }, { workflow, array }) {
    const { client } = cluster;
    await client.queues.resume(QUEUE);
    const states = [(await client.wait(workflow)).state, (await client.wait(array)).state];
    const steps = ['list', 'each.0', 'each.1', 'last'].map((step) => `${workflow}.${step}`);
    const commands: Record<string, object> = {};
    for (const name of [...steps, `${array}.2`]) {
      // Some of these jobs are created only now, so their ids differ from run to run.
      commands[name] = await commandOutcome(cluster, (await client.get(name)).jobId);
    }
    return { states, commands };
  },
};
