import type { WireAssignment, WireAttemptReport } from '@synod/wire';
import { NEVER_MS } from '../fixture.js';
import type { ConformanceCase, Fixture, HeldJob } from '../fixture.js';
import type { Message } from '../relay.js';

// Whether a cluster prefetches depends on timing. So the relay writes the assignments of these cases itself, for jobs
// that are not due. The cluster acknowledges the reports on them, and ignores them.

const PREFETCHED = { prefetched: true, recallable: true };

const reportsIn = ({ request }: Message): WireAttemptReport[] => request?.reports?.reports ?? [];

const endIn = (message: Message, { fencingToken }: WireAssignment): WireAttemptReport | undefined =>
  reportsIn(message).find((report) => report.fencingToken === fencingToken && report.end !== null);

/** Occupies all slots of the worker, which must have announced the feature `recalls`. */
async function fillSlots(fixture: Fixture): Promise<HeldJob[]> {
  const hello = (await fixture.relay.first('Hello', ({ request }) => request?.hello)).request?.hello;
  expect(hello?.features).toContain('recalls');
  return Promise.all(Array.from({ length: hello?.capacity ?? 0 }, () => fixture.startHeld()));
}

/** Builds an assignment from the worker's latest real one, with a fencing token that is higher by `step`. */
function assignmentOf({ relay }: Fixture, { jobId, hold }: HeldJob, step: bigint): WireAssignment {
  const latest = relay.messages.flatMap(({ response }) => response?.assignments?.assignments ?? []).at(-1);
  if (!latest?.spec?.handler) throw new Error('the worker has not been assigned a job yet');
  const payload = Buffer.from(JSON.stringify({ port: hold.port, stubborn: false }));
  return {
    ...latest,
    jobId,
    fencingToken: String(BigInt(latest.fencingToken) + step),
    spec: { ...latest.spec, handler: { ...latest.spec.handler, payload } },
  };
}

/** How a worker with the feature `recalls` treats its prefetched attempts. */
export const RECALL_CASES = {
  waitingAttempt: {
    claim: 'a recall returns a waiting attempt, whose number may come back before that is acknowledged',
    async check(fixture) {
      const { relay } = fixture;
      const running = await fillSlots(fixture);
      const job = await fixture.submitHeld({ delayMs: NEVER_MS });
      const laterJob = await fixture.submitHeld({ delayMs: NEVER_MS });
      const recalled = { ...assignmentOf(fixture, job, 1n), ...PREFETCHED };
      const later = { ...assignmentOf(fixture, laterJob, 2n), ...PREFETCHED };
      const repeated = assignmentOf(fixture, job, 3n);
      relay.drop(({ response }) => response?.reportsAcknowledged);
      relay.sendToWorker({ assignments: { assignments: [recalled] } });
      relay.sendToWorker({ recall: {} });
      relay.sendToWorker({ assignments: { assignments: [later] } });

      const answer = await relay.first('the answer to the recall', (message) => endIn(message, recalled));
      const report = endIn(answer, recalled);
      expect(report?.end).toMatchObject({ outcome: 'ATTEMPT_STATE_LOST', errorType: 'notStarted' });
      expect(Number(report?.startedAtMs ?? 0)).toBe(0);
      // A worker that ignored the recall would give both attempts back together, when the first has waited too long.
      expect({ reportOnLaterAttempt: endIn(answer, later) }).toEqual({ reportOnLaterAttempt: undefined });

      for (const { hold } of [...running, laterJob, job]) hold.release();
      await relay.first('a slot to be free', (message) =>
        reportsIn(message).some(({ end }) => end?.outcome === 'ATTEMPT_STATE_SUCCEEDED'),
      );
      relay.sendToWorker({ assignments: { assignments: [repeated] } });
      const end = await relay.first('the end of the repeated attempt', (message) => endIn(message, repeated));
      expect(endIn(end, repeated)?.end?.outcome).toBe('ATTEMPT_STATE_SUCCEEDED');
      expect({ handlerCalls: job.hold.calls }).toEqual({ handlerCalls: [1] });
      expect(fixture.worker.output).not.toMatch(new RegExp(`${job.jobId}.*lost|lost.*${job.jobId}`, 'i'));
    },
  },

  runningAttempt: {
    claim: 'a prefetched attempt that has started is reported as started, and outlives repeated recalls',
    async check(fixture) {
      const { relay } = fixture;
      for (const { jobId, hold } of await fillSlots(fixture)) {
        hold.release();
        await fixture.finished(jobId);
      }
      const job = await fixture.submitHeld({ delayMs: NEVER_MS });
      const started = { ...assignmentOf(fixture, job, 1n), ...PREFETCHED };
      relay.sendToWorker({ assignments: { assignments: [started] } });
      await job.hold.untilCalled();
      relay.sendToWorker({ recall: {} });
      relay.sendToWorker({ recall: {} });
      await relay.first("the report of the attempt's start", (message) =>
        reportsIn(message).some(({ jobId, startedAtMs }) => jobId === job.jobId && Number(startedAtMs) > 0),
      );
      job.hold.release();
      const end = await relay.first("the report of the attempt's end", (message) => endIn(message, started));
      expect(endIn(end, started)?.end?.outcome).toBe('ATTEMPT_STATE_SUCCEEDED');
    },
  },
} satisfies Record<string, ConformanceCase>;
