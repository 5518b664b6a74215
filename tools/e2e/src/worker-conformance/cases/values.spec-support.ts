import { resultOf, workflow } from '@synod/client';
import { apiError, rpcError } from '@synod/rpc';
import { until } from '../../harness/until.js';
import { handlerJob, type ConformanceCase } from '../fixture.js';
import { ScriptedJob } from '../scripted-job.js';

const LARGE = { text: 'größe 🙂'.repeat(150_000) };
const STORE_DOWN = apiError('VALUE_STORE_UNAVAILABLE', 'The store is down.');

/** What the feature `values` adds. These cases run on a cluster with a value store. */
export const VALUE_CASES = {
  inputs: {
    claim: 'a large payload and result pass unchanged, and later steps get the large results of steps and items',
    async check(fixture) {
      const flow = workflow()
        .step('one', handlerJob('echo', LARGE))
        .step('many', handlerJob('echo', LARGE, { array: 2 }))
        .step('last', handlerJob('describe', {}), { needs: ['one', 'many'] });
      const { jobId } = await fixture.run(flow.job());
      const last = await fixture.client.get(`${jobId}.last`);
      expect(resultOf(last)).toMatchObject({ results: { one: LARGE, many: [LARGE, LARGE] } });
    },
  },

  journal: {
    claim: 'the results of steps and called jobs are replayed from the store, also once the journal is half full',
    async check(fixture) {
      const sizes = [100_000, 60_000, 60_000, 60_000, 60_000, 60_000];
      const steps = sizes.map((copies, index) => ({ step: String(index), copies }));
      const payloads = [LARGE, 'x'.repeat(60_000), 'y'.repeat(60_000), 'z'.repeat(60_000)];
      const job = await ScriptedJob.submit(fixture, [...steps, { callAll: 'echoes', handler: 'echo', payloads }]);
      const texts = steps.map(({ step, copies }) => ({ attempt: 1, text: step.repeat(copies) }));
      expect(await job.result()).toEqual([...texts, payloads]);
      expect(job.steps).toEqual(steps.map(({ step }) => step));
    },
  },

  surplus: {
    claim: 'a call whose payloads are too large together stores some of them',
    async check(fixture) {
      const payloads = Array.from({ length: 40 }, (_, index) => String(index).padEnd(60_000, '.'));
      const job = await ScriptedJob.submit(fixture, [{ callAll: 'echoes', handler: 'echo', payloads }]);
      expect(await job.result()).toEqual([payloads]);
    },
  },

  restart: {
    claim: 'a job restarts with a large payload',
    async check(fixture) {
      const job = await ScriptedJob.submit(fixture, [{ restart: [{ call: 'echo', handler: 'echo', payload: LARGE }] }]);
      expect(await job.result()).toEqual([LARGE]);
    },
  },

  outage: {
    claim: 'while the store is down, a job waits for its payload, and an attempt keeps trying to store its results',
    async check(fixture) {
      const { values } = fixture.relay;
      Object.assign(values, { downloadFault: STORE_DOWN, uploadFault: STORE_DOWN });
      // The worker may have the values of the other cases in its cache.
      const payload = { ...LARGE, purpose: 'outage' };
      const waiting = await fixture.submit(handlerJob('echo', payload));
      const stepping = await ScriptedJob.submit(fixture, [{ try: { step: 'x', copies: 100_000 } }]);
      await until('an attempt that waits for the store', async () => {
        const { attempts } = await fixture.client.get(waiting);
        return attempts.find(({ state, message }) => state === 'snoozed' && message.includes(STORE_DOWN.message));
      });
      values.downloadFault = undefined;
      const refusedBefore = values.refusedUploads;
      await until('repeated uploads', () => values.refusedUploads > refusedBefore + 12 || undefined);
      values.uploadFault = undefined;

      const job = await fixture.finished(waiting);
      expect(resultOf(job)).toEqual(payload);
      expect(job.failedAttempts).toBe(0);
      expect(await stepping.result()).toEqual([{ attempt: 1, text: 'x'.repeat(100_000) }]);
      expect(stepping.steps).toEqual(['x']);
    },
  },

  loss: {
    claim: "a step's missing result fails the job for good and by name, although the handler catches errors",
    async check(fixture) {
      fixture.relay.values.downloadFault = rpcError('DATA_LOSS', 'VALUE_MISSING', 'The store has lost the value.');
      const script = [{ try: { step: 'fetch', copies: 20_000 } }, { snoozeIn: 1 }];
      const job = await ScriptedJob.submit(fixture, script, { retry: { maxAttempts: 3 } });
      const { state, attempts, journal } = await job.finished();
      expect({ state, attempts }).toMatchObject({ state: 'failed', attempts: [{}, { errorType: 'valueMissing' }] });
      expect(attempts[1]?.message).toContain('fetch');
      expect(attempts[1]?.message).toContain(journal?.entries[0]?.valueRef?.sha256);
    },
  },
} satisfies Record<string, ConformanceCase>;
