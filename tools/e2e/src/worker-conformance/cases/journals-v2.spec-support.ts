import { until } from '../../harness/until.js';
import { NEVER_MS, type ConformanceCase } from '../fixture.js';
import type { Message } from '../relay.js';
import { ScriptedJob } from '../scripted-job.js';

const isCaughtMark = ({ request }: Message) => request?.journalWrites?.writes.some(({ caught }) => caught);

/** What the feature `journalsV2` adds to durable steps. */
export const JOURNAL_V2_CASES = {
  goingOn: {
    claim: 'after a failed wait, no step starts until the journal has recorded that the handler goes on',
    async check(fixture) {
      const { relay } = fixture;
      relay.drop(isCaughtMark);
      const job = await ScriptedJob.submit(fixture, [{ try: { signal: 'never', timeoutMs: 1 } }, { step: 'refund' }]);
      const mark = await relay.first('the write `caught`', isCaughtMark);
      await fixture.roundTrip();
      expect({ stepsWithoutAnswer: job.steps }).toEqual({ stepsWithoutAnswer: [] });
      relay.heal();
      mark.deliver();
      expect((await job.finished()).journal?.entries).toMatchObject([
        { name: 'never', state: 'failed', caught: true },
        { name: 'refund', state: 'succeeded' },
      ]);
    },
  },

  stepRetries: {
    claim: 'a step is tried by its own policy with one key, suspends for a long back-off, and replays its last error',
    async check(fixture) {
      const job = await ScriptedJob.submit(fixture, [
        { try: { step: 'doomed', failsIn: 1, retry: { maxAttempts: 3, initialMs: 1 } } },
        { try: { step: 'slow', meets: 'nobody', timeoutMs: 50 } },
        { step: 'flaky', failsIn: 1, retry: { maxAttempts: 2, initialMs: NEVER_MS } },
      ]);
      expect((await fixture.untilJob(job.jobId, 'waiting')).waitReason).toBe('stepBackOff');
      await fixture.client.retry(job.jobId);
      expect(await job.result()).toEqual([
        { error: 'StepFailed', errorName: 'ConformanceError', tries: 3 },
        { error: 'StepFailed', errorName: 'timedOut', tries: 1 },
        { attempt: 2 },
      ]);
      expect(job.steps).toEqual(['doomed', 'doomed', 'doomed', 'slow', 'flaky', 'flaky']);
      expect(new Set(job.lines).size).toBe(3);
    },
  },

  messages: {
    claim: 'messages are received once, by topic and in order, and a restart keeps unread ones and renews the keys',
    async check(fixture) {
      const nextRound = [
        { step: 'work' },
        { receive: 'one' },
        { receive: 'rest', max: 10 },
        { receive: 'none', timeoutMs: 1 },
      ];
      const script = [{ step: 'work' }, { receive: 'one', topics: ['go'] }, { try: { restart: nextRound } }];
      const job = await ScriptedJob.submit(fixture, script);
      expect((await fixture.untilJob(job.jobId, 'waiting')).waitReason).toBe('message');
      const messages = [{ id: 1 }, 'größe', 'größe'].map((data) => ({ topic: 'add', data }));
      for (const { topic, data } of messages) await fixture.client.send(job.jobId, topic, data);
      await fixture.client.send(job.jobId, 'go');
      expect(await job.result()).toEqual([{ attempt: 3 }, messages.slice(0, 1), messages.slice(1), []]);
      expect(job.steps).toEqual(['work', 'work']);
      expect(new Set(job.lines).size).toBe(2);
    },
  },

  cleanUp: {
    claim: 'a cancelled step or wait throws JobCancelled, and the handler can then run steps and wait',
    async check(fixture) {
      const cleanUp = [{ step: 'release' }, { sleep: 'settle', ms: 1 }, { step: 'refund' }];
      const situations = [
        { operation: { step: 'book', meets: 'nobody' }, state: 'running', steps: ['book'] },
        { operation: { sleep: 'trip', ms: NEVER_MS }, state: 'waiting', steps: [] },
      ] as const;
      for (const { operation, state, steps } of situations) {
        const script = [{ cancellable: operation, cleanUp }, { step: 'confirm' }];
        const job = await ScriptedJob.submit(fixture, script, { cleanUpTimeoutMs: NEVER_MS });
        await fixture.untilJob(job.jobId, state);
        await until('the operation to start', () => job.steps.length === steps.length || undefined);
        await fixture.client.cancel(job.jobId);
        expect(await job.finished()).toMatchObject({ state: 'cancelled', cleanUp: { state: 'finished' } });
        expect(job.steps).toEqual([...steps, 'release', 'refund']);
      }
    },
  },
} satisfies Record<string, ConformanceCase>;
