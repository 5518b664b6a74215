import { readJsonResult, workflow } from '@synod/client';
import type { Job } from '@synod/client';
import { RESULT_MAX_BYTES } from '@synod/wire';
import { untilPasses } from '../../harness/until.js';
import { handlerJob } from '../fixture.js';
import type { ConformanceCase } from '../fixture.js';

function resultOf(job: Job): unknown {
  expect(job).toMatchObject({ state: 'succeeded' });
  return readJsonResult(job.attempts.at(-1)?.result ?? new Uint8Array());
}

const textOf = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes);

/** What a handler receives, and what becomes of its result, its error and its log. */
export const RESULT_CASES = {
  payload: {
    claim: 'a payload comes back unchanged as the result',
    async check(fixture) {
      for (const payload of [{ text: 'größe "🙂"\n', list: [1, 2.5, null, true] }, '17', 0, false, []]) {
        expect(resultOf(await fixture.run(handlerJob('echo', payload)))).toEqual(payload);
      }
    },
  },

  identity: {
    claim: 'a handler knows its job, attempt and fencing token',
    async check(fixture) {
      const job = await fixture.run(handlerJob('describe', {}));
      expect(resultOf(job)).toEqual({
        jobId: job.jobId,
        attempt: 1,
        failures: 0,
        isLastTry: true,
        fencingToken: job.attempts[0]?.fencingToken,
        results: {},
        arrayIndex: null,
        arraySize: null,
        item: null,
        params: {},
        date: null,
        scheduleId: null,
        nominalMs: null,
      });
    },
  },

  error: {
    claim: 'an error fails the attempt with its type and message, even a very long message',
    async check(fixture) {
      for (const message of ['out of paper', 'out of paper 🙂'.repeat(2_000)]) {
        const { state, attempts } = await fixture.run(handlerJob('fail', { message }));
        expect({ state, attempts }).toMatchObject({ state: 'failed', attempts: [{ errorType: 'ConformanceError' }] });
        expect(attempts[0]?.message).toContain('out of paper');
        expect(textOf(attempts[0]?.stderrTail)).toContain('out of paper');
      }
    },
  },

  oddErrors: {
    claim: 'whatever a handler throws becomes a readable failure, with its causes and inner errors',
    async check(fixture) {
      const expected = { cause: ['outer', 'root cause'], group: ['first', 'second'], object: [], other: [] };
      for (const [kind, texts] of Object.entries(expected)) {
        const { attempts } = await fixture.run(handlerJob('throw', { kind }));
        expect({ kind, attempts }).toMatchObject({ attempts: [{ state: 'failed' }] });
        expect(attempts[0]?.message).toMatch(/\w/);
        for (const text of texts) expect(textOf(attempts[0]?.stderrTail)).toContain(`${text} error`);
      }
      expect((await fixture.run(handlerJob('echo', {}))).attempts).toMatchObject([{ state: 'succeeded' }]);
    },
  },

  tries: {
    claim: 'a handler knows the failures of its job and its last try, also in an array and after a manual retry',
    async check(fixture) {
      const retry = { maxAttempts: 2, backoff: 'fixed', initialMs: 1 } as const;
      const oneRun = [null, '0 false', '1 true'];
      const reported = ({ attempts }: Job) =>
        attempts.map(({ message }) => /\d+ (true|false)/.exec(message)?.[0] ?? null);

      const { jobId } = await fixture.run(handlerJob('tries', {}, { retry }));
      await fixture.client.retry(jobId);
      expect(reported(await fixture.finished(jobId))).toEqual([...oneRun, ...oneRun.slice(1)]);

      const array = await fixture.run(handlerJob('tries', {}, { retry, array: 2 }));
      for (const index of [0, 1]) expect(reported(await fixture.client.get(`${array.jobId}.${index}`))).toEqual(oneRun);
    },
  },

  snooze: {
    claim: 'a snooze, also of 0 ms, puts the job back without a failure or a loss',
    async check(fixture) {
      const hourMs = 3_600_000;
      const jobId = await fixture.submit(handlerJob('snooze', [0, hourMs]));
      expect((await fixture.untilJob(jobId, 'waiting')).waitReason).toBe('snooze');
      await fixture.client.retry(jobId);
      const { attempts } = await fixture.finished(jobId);
      expect(attempts).toMatchObject([
        { state: 'snoozed', snoozeMs: 0 },
        { state: 'snoozed', snoozeMs: hourMs },
        { state: 'succeeded' },
      ]);
      expect(textOf(attempts[0]?.stderrTail)).toBe('');
    },
  },

  retry: {
    claim: 'a requested retry waits for its delay and uses up a try, and a final error leaves tries unused',
    async check(fixture) {
      const hourMs = 3_600_000;
      const busy = { state: 'failed', errorType: 'ConformanceError' };
      const jobId = await fixture.submit(handlerJob('retry', [0, hourMs, 0], { retry: { maxAttempts: 3 } }));
      const { waitsUntilMs = 0, submittedAtMs } = await fixture.untilJob(jobId, 'waiting');
      expect(waitsUntilMs - submittedAtMs).toBeGreaterThanOrEqual(hourMs);
      await fixture.client.retry(jobId);
      expect(await fixture.finished(jobId)).toMatchObject({ state: 'failed', attempts: [busy, busy, busy] });

      const withoutPolicy = await fixture.run(handlerJob('retry', [0, 0, 0, 0]));
      expect(withoutPolicy).toMatchObject({ state: 'failed', attempts: [busy, busy, busy, busy] });

      const final = await fixture.run(handlerJob('retry', ['final'], { retry: { maxAttempts: 3 } }));
      expect(final).toMatchObject({ state: 'failed', failedAttempts: 1 });
    },
  },

  largeResult: {
    claim: 'a result above the limit fails its attempt, and one at the limit does not',
    async check(fixture) {
      const longest = 'x'.repeat(RESULT_MAX_BYTES - '""'.length);
      expect((await fixture.run(handlerJob('echo', `${longest}x`))).state).toBe('failed');
      expect(resultOf(await fixture.run(handlerJob('echo', longest)))).toBe(longest);
    },
  },

  logs: {
    claim: 'log and progress can be read while the attempt runs, and stay in its record',
    async check(fixture) {
      const expected = 'holding\n[progress 50%] halfway\n';
      const { jobId, hold } = await fixture.startHeld();
      await untilPasses('the log of the running attempt', async () => {
        let log = '';
        for await (const { data } of fixture.client.logs(jobId)) log += textOf(data);
        expect(log).toBe(expected);
      });
      hold.release();
      expect(textOf((await fixture.finished(jobId)).attempts[0]?.stdoutTail)).toBe(expected);
    },
  },

  steps: {
    claim: 'a step gets the results of earlier steps, and a task of a forEach step gets its item',
    async check(fixture) {
      const found = { files: ['a.csv', 'b.csv', 'c.csv'] };
      const flow = workflow()
        .step('find', handlerJob('echo', found))
        .step('next', handlerJob('describe', {}), { needs: ['find'] })
        .step('each', handlerJob('describe', {}), { forEach: 'find.files' });
      const { jobId } = await fixture.run(flow.job());
      const results = { find: found };
      expect(resultOf(await fixture.client.get(`${jobId}.next`))).toMatchObject({ results, arrayIndex: null });
      for (const [arrayIndex, item] of found.files.entries()) {
        const task = await fixture.client.get(`${jobId}.each.${arrayIndex}`);
        expect(resultOf(task)).toMatchObject({ results, arrayIndex, arraySize: 3, item });
      }
    },
  },

  array: {
    claim: 'each task of an array gets its index and the parameters, also when its assignment omits the spec',
    async check(fixture) {
      const arraySize = 20;
      const params = [{ name: 'region', default: 'eu' }];
      const { jobId } = await fixture.run(handlerJob('describe', {}, { array: arraySize, params }));
      for (let arrayIndex = 0; arrayIndex < arraySize; arrayIndex += 1) {
        const task = await fixture.client.get(`${jobId}.${arrayIndex}`);
        expect(resultOf(task)).toMatchObject({ arrayIndex, arraySize, params: { region: 'eu' } });
      }
      const assignments = fixture.relay.messages.flatMap(({ response }) => response?.assignments?.assignments ?? []);
      expect(assignments.map(({ spec }) => spec)).toContain(null);
    },
  },

  parameters: {
    claim: "parameters arrive in their declared types, with the run's date, schedule and nominal time",
    async check(fixture) {
      const { schedules } = fixture.client;
      await schedules.set(fixture.workerId, {
        params: [
          { name: 'zipCode' },
          { name: 'rows', type: 'integer' },
          { name: 'share', type: 'number' },
          { name: 'dryRun', type: 'boolean' },
          { name: 'since', type: 'date' },
        ],
        job: handlerJob('describe', {}),
      });
      const inputs = {
        params: { zipCode: '007', rows: -12, share: 0.25, dryRun: false, since: '2024-01-31' },
        date: '2024-02-29',
      };
      const { jobId = '' } = await schedules.trigger(fixture.workerId, inputs);
      const job = await fixture.finished(jobId);
      expect(resultOf(job)).toMatchObject({ ...inputs, scheduleId: fixture.workerId, nominalMs: job.nominalMs });
    },
  },
} satisfies Record<string, ConformanceCase>;
