import { createHash } from 'node:crypto';
import type { Job, JobOptions } from '@synod/client';
import { until } from '../../harness/until.js';
import type { ConformanceCase, Fixture } from '../fixture.js';
import type { Operation } from '../programs/durable.js';
import type { Message } from '../relay.js';
import { ScriptedJob } from '../scripted-job.js';

const RETRIED: JobOptions = { retry: { maxAttempts: 3, initialMs: 1 } };
const TWO_STEPS: readonly Operation[] = [{ step: 'first' }, { step: 'second' }];
/** An attempt in this mode runs on after its lease. On a busy machine, it may be lost more than once. */
const OUTLIVES_LEASE = { mode: 'atLeastOnce', lostAfterMs: 5_000, maxLostAttempts: 20 } as const;

const isWrite = ({ request }: Message) => request?.journalWrites;
const isOfSession = ({ request, response }: Message) => request ?? response;
const isAnswer = ({ response }: Message) => response?.journalAnswers;

/** Runs two steps while the relay loses these messages, and then breaks the session. */
async function runWhileLosing(fixture: Fixture, isLost: (message: Message) => unknown): Promise<void> {
  const { relay } = fixture;
  relay.drop(isLost);
  const job = await ScriptedJob.submit(fixture, TWO_STEPS);
  await relay.first('the message to lose', isLost);
  await fixture.roundTrip();
  expect({ stepsWithoutAnswer: job.steps }).toEqual({ stepsWithoutAnswer: ['first'] });
  relay.breakSessions();
  relay.heal();
  expect(await job.result()).toEqual([{ attempt: 1 }, { attempt: 1 }]);
  expect(job.steps).toEqual(['first', 'second']);
}

/**
 * Checks that an attempt that the cluster has declared lost starts no step while the relay passes only heartbeats. Then
 * restores the connection, and checks that a later attempt finishes the job.
 */
async function expectNoStepAfterLoss(fixture: Fixture, job: ScriptedJob): Promise<void> {
  const { relay } = fixture;
  await fixture.heartbeats(2);
  expect({ stepsAfterLoss: job.steps.slice(1) }).toEqual({ stepsAfterLoss: [] });
  relay.heal();
  relay.breakSessions();
  expect(statesOf(await job.finished())).toContain('lost');
  expect(await job.result()).toHaveLength(3);
  expect(job.steps).toEqual(['first', 'second']);
}

function statesOf({ attempts }: Job): string[] {
  return attempts.map(({ state }) => state);
}

/** How a worker runs durable steps and waits. */
export const JOURNAL_CASES = {
  replay: {
    claim: 'a later attempt gets the values of stored steps, and repeats a failed step with the same key',
    async check(fixture) {
      const script = [{ step: 'größe' }, { snoozeIn: 1 }, { step: 'flaky', failsIn: 2 }];
      const job = await ScriptedJob.submit(fixture, script, RETRIED);
      expect(await job.result()).toEqual([{ attempt: 1 }, null, { attempt: 3 }]);
      const { response } = await fixture.relay.first('the assignment', (message) => message.response?.assignments);
      const scope = response?.assignments?.assignments[0]?.journalScope;
      const keyOf = (name: string) => createHash('sha256').update(`${scope}\n${name}`).digest('hex').slice(0, 32);
      expect(job.lines).toEqual(['größe', 'flaky', 'flaky'].map((name) => `${name} ${keyOf(name)}`));
    },
  },

  lostWrite: {
    claim: 'a step whose write was lost does not return, and its write is repeated in the next session',
    check: (fixture) => runWhileLosing(fixture, isWrite),
  },

  lostAnswer: {
    claim: 'a step does not return before its answer, and a lost answer does not repeat the step',
    check: (fixture) => runWhileLosing(fixture, isAnswer),
  },

  staleAnswer: {
    claim: 'after the answer STALE, no further step starts, even if the handler catches errors',
    async check(fixture) {
      const { relay } = fixture;
      relay.drop(isAnswer);
      const job = await ScriptedJob.submit(fixture, [{ try: { step: 'first' } }, { step: 'second' }]);
      const message = await relay.first('the answer', isAnswer);
      for (const answer of isAnswer(message)?.answers ?? []) answer.outcome = 'JOURNAL_OUTCOME_STALE';
      // The job is cancelled unseen, so that it doesn't run again if the worker reports the attempt as lost.
      relay.drop(({ response }) => response?.cancellations);
      await fixture.client.cancel(job.jobId);
      message.deliver();
      await fixture.roundTrip();
      await fixture.roundTrip();
      expect({ stepsAfterStale: job.steps.slice(1) }).toEqual({ stepsAfterStale: [] });
    },
  },

  cutOffBetweenSteps: {
    claim: 'an attempt that was lost between two steps starts no further step, even if heartbeats work again',
    async check(fixture) {
      const { relay } = fixture;
      const job = await ScriptedJob.pauseBetweenSteps(fixture, OUTLIVES_LEASE);
      relay.drop(() => true);
      await fixture.untilLost(job.jobId);
      relay.drop(isOfSession);
      await fixture.heartbeats(1);
      job.resume();
      await expectNoStepAfterLoss(fixture, job);
    },
  },

  frozenBetweenSteps: {
    claim: 'an attempt that was lost while its worker was frozen between two steps starts no further step',
    async check(fixture) {
      const job = await ScriptedJob.pauseBetweenSteps(fixture, OUTLIVES_LEASE);
      // Drop the session's messages, or the cluster could stop a faulty worker before it starts the next step.
      fixture.relay.drop(isOfSession);
      fixture.worker.signalAll('SIGSTOP');
      try {
        await fixture.untilLost(job.jobId);
        job.resume();
      } finally {
        fixture.worker.signalAll('SIGCONT');
      }
      await expectNoStepAfterLoss(fixture, job);
    },
  },

  confirmedBetweenSteps: {
    claim: 'after a long silence between two steps, an attempt that a new session confirms goes on',
    async check(fixture) {
      const { relay } = fixture;
      const job = await ScriptedJob.pauseBetweenSteps(fixture, OUTLIVES_LEASE);
      // The cluster still receives the heartbeats, so the job stays where it is.
      relay.drop(({ heartbeatResponse }) => heartbeatResponse);
      const doubtfulAtMs = performance.now() + OUTLIVES_LEASE.lostAfterMs;
      await until('the lease to lapse', () => performance.now() >= doubtfulAtMs || undefined);
      relay.heal();
      const hello = relay.next('a new session', ({ request }) => request?.hello);
      job.resume();
      await hello;
      expect(await job.result()).toEqual([{ attempt: 1 }, null, { attempt: 1 }]);
    },
  },

  closedSession: {
    claim: 'no step starts while the session is closed, or afterwards if the job was cancelled meanwhile',
    async check(fixture) {
      const { relay } = fixture;
      const job = await ScriptedJob.pauseBetweenSteps(fixture);
      const reconnect = async () => {
        const hello = relay.next('a new session', ({ request }) => request?.hello);
        relay.breakSessions();
        await hello;
      };
      relay.drop(isOfSession);
      await reconnect();
      await fixture.client.cancel(job.jobId);
      job.resume();
      // This gives a faulty worker the time to start its step.
      await reconnect();
      relay.heal();
      relay.breakSessions();
      expect((await job.finished()).state).toBe('cancelled');
      expect({ stepsAfterCancellation: job.steps.slice(1) }).toEqual({ stepsAfterCancellation: [] });
    },
  },

  caughtError: {
    claim: 'an error that the handler has caught is replayed, and its step does not run again',
    async check(fixture) {
      const script = [{ try: { step: 'charge', failsIn: 1 } }, { step: 'refund' }, { snoozeIn: 1 }];
      const job = await ScriptedJob.submit(fixture, script);
      const error = { error: 'ConformanceError', message: 'charge failed' };
      expect(await job.result()).toEqual([error, { attempt: 1 }, null]);
      expect(job.steps).toEqual(['charge', 'refund']);
    },
  },

  uncaughtError: {
    claim: 'an error that ends the attempt is shown as interrupted, and a retry runs only its step again',
    async check(fixture) {
      const job = await ScriptedJob.submit(fixture, [{ step: 'first' }, { step: 'second', failsIn: 1 }]);
      expect((await job.finished()).journal?.entries).toMatchObject([
        { name: 'first', state: 'succeeded' },
        { name: 'second', state: 'interrupted', error: { type: 'ConformanceError', message: 'second failed' } },
      ]);
      await fixture.client.retry(job.jobId);
      expect(await job.result()).toEqual([{ attempt: 1 }, { attempt: 2 }]);
    },
  },

  parallelSteps: {
    claim: 'steps run in parallel, and one that fails lets the other store its result',
    async check(fixture) {
      // Each step waits for the other. An error that is thrown before another step starts would count as caught.
      const all = [
        { step: 'patient', meets: 'flaky' },
        { step: 'flaky', meets: 'patient', failsIn: 1 },
      ];
      const job = await ScriptedJob.submit(fixture, [{ all }], RETRIED);
      expect(await job.result()).toEqual([[{ attempt: 1 }, { attempt: 2 }]]);
      expect(job.steps.sort()).toEqual(['flaky', 'flaky', 'patient']);
    },
  },

  sleep: {
    claim: 'a sleep suspends the job, which no catch block notices, and the handler goes on afterwards',
    async check(fixture) {
      const script = [{ step: 'before' }, { try: { sleep: 'nap', ms: 3_600_000 } }, { step: 'after' }];
      const job = await ScriptedJob.submit(fixture, script);
      expect((await fixture.untilJob(job.jobId, 'waiting')).waitReason).toBe('sleep');
      await fixture.client.retry(job.jobId);
      expect(await job.result()).toEqual([{ attempt: 1 }, null, { attempt: 2 }]);
      expect(statesOf(await job.finished())).toEqual(['snoozed', 'succeeded']);
    },
  },

  signals: {
    claim: 'a wait gets a late or an early signal, and throws for a rejection or a timeout',
    async check(fixture) {
      const { client } = fixture;
      const job = await ScriptedJob.submit(fixture, [
        { signal: 'late' },
        { signal: 'early' },
        { try: { signal: 'refused' } },
        { try: { signal: 'never', timeoutMs: 1 } },
      ]);
      await fixture.untilJob(job.jobId, 'waiting');
      await client.signal(`${job.jobId}.early`, { data: [2] });
      await client.signal(`${job.jobId}.refused`, { reject: true });
      await client.signal(`${job.jobId}.late`, { data: { by: 'anna' } });
      const errors = [{ error: 'SignalRejected' }, { error: 'SignalTimedOut' }];
      expect(await job.result()).toEqual([{ by: 'anna' }, [2], ...errors]);
    },
  },

  calls: {
    claim: 'calls return the results of their jobs, and throw if one fails',
    async check(fixture) {
      const job = await ScriptedJob.submit(fixture, [
        { call: 'one', handler: 'echo', payload: { id: 1 } },
        { callAll: 'three', handler: 'echo', payloads: [1, '2', [3]] },
        { callAll: 'none', handler: 'echo', payloads: [] },
        { try: { call: 'doomed', handler: 'fail', payload: { message: 'no' } } },
      ]);
      expect(await job.result()).toEqual([{ id: 1 }, [1, '2', [3]], [], { error: 'CallFailed' }]);
    },
  },

  misuse: {
    claim: 'a misuse fails the job for good, even if the handler catches errors, and no further step starts',
    async check(fixture) {
      const waits = [
        { sleep: 'one', ms: 3_600_000 },
        { sleep: 'other', ms: 3_600_000 },
      ];
      const misuses: readonly (readonly [Operation, JobOptions, string[]])[] = [
        [{ step: 'first' }, RETRIED, ['first']],
        [{ step: '' }, RETRIED, ['first']],
        [{ step: 'outer', inside: { step: 'inner' } }, RETRIED, ['first', 'outer']],
        [{ all: waits }, RETRIED, ['first']],
        [{ step: 'second' }, { mode: 'atMostOnce' }, []],
      ];
      for (const [misuse, options, steps] of misuses) {
        const job = await ScriptedJob.submit(fixture, [{ step: 'first' }, { try: misuse }, { step: 'last' }], options);
        expect((await job.finished()).attempts).toMatchObject([{ state: 'failed', errorType: 'DurableStepError' }]);
        expect(job.steps).toEqual(steps);
      }
    },
  },
} satisfies Record<string, ConformanceCase>;
