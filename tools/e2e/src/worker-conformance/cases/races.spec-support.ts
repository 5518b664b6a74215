import type { Job } from '@synod/client';
import { until } from '../../harness/until.js';
import type { ConformanceCase, Fixture } from '../fixture.js';
import type { Operation } from '../programs/durable.js';
import type { Message } from '../relay.js';
import { ScriptedJob } from '../scripted-job.js';

type Entry = NonNullable<Job['journal']>['entries'][number];

const PACK = { step: 'pack', meets: 'packed' };
const SIGNAL = { signal: 'stop' };
const MESSAGE = { receive: 'stop' };
/** Lets the race be replayed. */
const REPLAY = [{ step: 'next' }, { snoozeIn: 1 }];

/** Submits a race between a step and the wait `stop`, and waits until both have begun. */
async function startRace(fixture: Fixture, step: Operation, wait: Operation, rest: readonly Operation[] = REPLAY) {
  const job = await ScriptedJob.submit(fixture, [{ race: [step, wait] }, ...rest]);
  await untilEntry(fixture, job, () => job.steps.includes('pack'));
  return job;
}

function untilEntry(fixture: Fixture, job: ScriptedJob, isReady: (entry: Entry) => boolean): Promise<unknown> {
  return until('the wait beside the step', async () => {
    const entry = (await fixture.client.get(job.jobId)).journal?.entries.find(({ name }) => name === 'stop');
    return (entry !== undefined && isReady(entry)) || undefined;
  });
}

async function expectWinners(job: ScriptedJob, winner: number): Promise<void> {
  expect((await job.finished()).state).toBe('succeeded');
  expect(job.steps.filter((name) => name.startsWith('won-'))).toEqual([`won-${winner}`, `won-${winner}`]);
}

/** Kills the worker, and lets another process take its place, which makes the cluster give up the attempt. */
async function replaceWorker(fixture: Fixture, meanwhile: () => Promise<unknown>): Promise<void> {
  await fixture.worker.kill();
  await meanwhile();
  fixture.spawnWorker();
}

/** How a worker with `journal_version` 4 orders a step and the wait beside it. */
export const RACE_CASES = {
  waitWins: {
    claim: 'a signal or message that arrives during a step wins, whether the step succeeds or fails, also in a replay',
    async check(fixture) {
      const { client } = fixture;
      for (const step of [PACK, { ...PACK, failsIn: 1 }]) {
        for (const wait of [SIGNAL, MESSAGE]) {
          const job = await startRace(fixture, step, wait);
          await (wait === SIGNAL ? client.signal(`${job.jobId}.stop`) : client.send(job.jobId, 'stop'));
          job.note('packed');
          await expectWinners(job, 1);
        }
      }
    },
  },

  timeOrCallWins: {
    claim: 'a sleep, a timeout or a called job that ends during a step wins, also in a replay',
    async check(fixture) {
      const waits = [
        { sleep: 'stop', ms: 1 },
        { try: { ...SIGNAL, timeoutMs: 1 } },
        { call: 'stop', handler: 'echo', payload: 1 },
      ];
      for (const wait of waits) {
        const job = await startRace(fixture, PACK, wait);
        if ('call' in wait) await untilEntry(fixture, job, ({ state }) => state === 'succeeded');
        else await fixture.heartbeats(1);
        job.note('packed');
        await expectWinners(job, 1);
      }
    },
  },

  blockingStep: {
    claim: 'a wait begins before a step that blocks its thread, and wins if it ends during that step',
    async check(fixture) {
      for (const wait of [SIGNAL, { sleep: 'stop', ms: 1 }]) {
        const job = await startRace(fixture, { ...PACK, blocks: true }, wait);
        if (wait === SIGNAL) await fixture.client.signal(`${job.jobId}.stop`);
        job.note('packed');
        await expectWinners(job, 1);
      }
    },
  },

  killedAfterStep: {
    claim: 'a step that has won still wins after its worker was killed and the signal has come',
    async check(fixture) {
      const job = await startRace(fixture, PACK, SIGNAL, [{ step: 'ship', meets: 'shipped' }]);
      job.note('packed');
      await until('the next step', () => job.steps.includes('ship') || undefined);
      await replaceWorker(fixture, () => fixture.client.signal(`${job.jobId}.stop`));
      job.note('shipped');
      await expectWinners(job, 0);
    },
  },

  killedInStep: {
    claim: 'a message that has come while the worker was killed in the step wins in the next attempt',
    async check(fixture) {
      const job = await startRace(fixture, PACK, MESSAGE, [{ step: 'next' }, { snoozeIn: 2 }]);
      await replaceWorker(fixture, () => fixture.client.send(job.jobId, 'stop'));
      job.note('packed');
      await expectWinners(job, 1);
    },
  },

  lateArrivals: {
    claim: "a signal or message that comes between the step's end and its write has lost, and the message stays unread",
    async check(fixture) {
      const { client, relay } = fixture;
      const isStepWrite = ({ request }: Message) => request?.journalWrites?.writes.some(({ step }) => step);
      for (const wait of [SIGNAL, MESSAGE]) {
        const job = await startRace(fixture, PACK, wait, wait === SIGNAL ? [{ snoozeIn: 1 }] : []);
        relay.drop(isStepWrite);
        const nextWrite = relay.next("the step's write", isStepWrite);
        job.note('packed');
        const write = await nextWrite;
        await (wait === SIGNAL ? client.signal(`${job.jobId}.stop`) : client.send(job.jobId, 'stop'));
        relay.heal();
        write.deliver();
        if (wait === SIGNAL) await expectWinners(job, 0);
        else expect((await job.finished()).journal?.unreadMessages).toMatchObject([{ topic: 'stop' }]);
      }
    },
  },
} satisfies Record<string, ConformanceCase>;
