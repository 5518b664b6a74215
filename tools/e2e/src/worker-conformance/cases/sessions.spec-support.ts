import { isolate } from '../../harness/network.js';
import { handlerJob } from '../fixture.js';
import type { ConformanceCase, Fixture, HeldJob } from '../fixture.js';
import type { Message } from '../relay.js';

const isWelcome = ({ response }: Message) => response?.welcome;
const isEndReport = ({ request }: Message) => request?.reports?.reports.some(({ end }) => end !== null);

/** The id of the coordinator that holds the worker's session. */
function sessionHolder({ relay }: Fixture): string {
  return relay.messages.findLast(isWelcome)?.coordinatorId ?? '';
}

/** Runs a job. Messages are handled in order, so the worker has then handled everything that it received before. */
async function roundTrip(fixture: Fixture): Promise<void> {
  expect((await fixture.run(handlerJob('echo', {}))).state).toBe('succeeded');
}

async function expectOneRun(fixture: Fixture, { jobId, hold }: HeldJob): Promise<void> {
  expect((await fixture.finished(jobId)).attempts).toMatchObject([{ state: 'succeeded' }]);
  await roundTrip(fixture);
  expect({ handlerCalls: hold.calls }).toEqual({ handlerCalls: [1] });
}

/** Finishes a job while the relay loses these messages, and then breaks the session. */
async function finishWhileLosing(fixture: Fixture, isLost: (message: Message) => unknown): Promise<HeldJob> {
  const { relay } = fixture;
  const held = await fixture.startHeld();
  relay.drop(isLost);
  held.hold.release();
  await relay.first("the report of the attempt's end", isEndReport);
  relay.breakSessions();
  relay.heal();
  await relay.next('a new session', isWelcome);
  return held;
}

/** How a worker gets over lost and repeated messages, and over failures of coordinators. */
export const SESSION_CASES = {
  brokenSession: {
    claim: 'an attempt outlives a broken session, and the next Hello lists it',
    async check(fixture) {
      const { relay } = fixture;
      const held = await fixture.startHeld();
      const first = await relay.first('Hello', ({ request }) => request?.hello);
      relay.breakSessions();
      const next = await relay.next('a new Hello', ({ request }) => request?.hello);
      expect(next.request?.hello).toMatchObject({
        incarnation: first.request?.hello?.incarnation,
        held: [{ jobId: held.jobId, attempt: 1 }],
      });
      await roundTrip(fixture);
      held.hold.release();
      await expectOneRun(fixture, held);
    },
  },

  lostReport: {
    claim: 'a report that was lost is repeated in the next session, ahead of newer reports',
    async check(fixture) {
      const held = await finishWhileLosing(fixture, ({ request }) => request?.reports);
      await roundTrip(fixture);
      const { state } = await fixture.client.get(held.jobId);
      expect({ stateAfterReconnecting: state }).toEqual({ stateAfterReconnecting: 'succeeded' });
      await expectOneRun(fixture, held);
    },
  },

  lostAcknowledgement: {
    claim: 'a lost acknowledgement neither repeats the job nor keeps the worker from draining',
    async check(fixture) {
      const held = await finishWhileLosing(fixture, ({ response }) => response?.reportsAcknowledged);
      await expectOneRun(fixture, held);
      fixture.worker.signal('SIGTERM');
      expect(await fixture.worker.untilExited()).toBe(0);
    },
  },

  repeatedAssignment: {
    claim: 'an assignment with a stale token is ignored, while its attempt runs and afterwards',
    async check(fixture) {
      const held = await fixture.startHeld();
      const assignment = await fixture.relay.first('the assignment', ({ response }) => response?.assignments);
      assignment.deliver();
      held.hold.release();
      await expectOneRun(fixture, held);
      assignment.deliver();
      await expectOneRun(fixture, held);
    },
  },

  cutOffCoordinator: {
    claim: 'the worker leaves a coordinator that is cut off from the others, and keeps its attempt',
    async check(fixture) {
      const { network } = fixture.testbed;
      const held = await fixture.startHeld();
      const cutOff = sessionHolder(fixture);
      isolate(network, cutOff, network.coordinatorIds);
      try {
        await fixture.relay.next(
          'a session with another coordinator',
          (message) => isWelcome(message) && message.coordinatorId !== cutOff,
        );
      } finally {
        network.healAll();
      }
      held.hold.release();
      await expectOneRun(fixture, held);
    },
  },

  killedCoordinator: {
    claim: 'the worker goes on with another coordinator when its own is killed',
    async check(fixture) {
      const { cluster } = fixture.testbed;
      const held = await fixture.startHeld();
      const killed = sessionHolder(fixture);
      await cluster.process(killed).end('SIGKILL');
      try {
        held.hold.release();
        await expectOneRun(fixture, held);
      } finally {
        await cluster.startCoordinator(killed);
      }
    },
  },
} satisfies Record<string, ConformanceCase>;
