import { statesWithLossesMerged } from '../../harness/jobs.js';
import { until, untilPasses } from '../../harness/until.js';
import { NEVER_MS } from '../fixture.js';
import type { ConformanceCase, Fixture, HeldJob } from '../fixture.js';
import type { Message } from '../relay.js';

/** On a busy machine a short lease can lapse at any time, so these jobs may be lost more than once. */
const SHORT_LEASE = { lostAfterMs: 4_000, maxLostAttempts: 20, killGraceMs: NEVER_MS };
const LOWEST_BALLOT = { round: '0', priority: 0, nodeId: '' };

const isHeartbeat = ({ heartbeat }: Message) => heartbeat;
const isHeartbeatResponse = ({ heartbeatResponse }: Message) => heartbeatResponse;

async function expectSuccessAfterLoss(fixture: Fixture, { jobId, hold }: HeldJob): Promise<void> {
  hold.release();
  expect(statesWithLossesMerged(await fixture.finished(jobId))).toEqual(['lost', 'succeeded']);
}

/** Cuts the worker off, passes its messages to `route`, and checks that the handler stops before the job is free. */
async function expectLeaseToLapse(fixture: Fixture, route: (message: Message) => void): Promise<void> {
  const { relay } = fixture;
  const held = await fixture.startHeld(SHORT_LEASE);
  await relay.first('an acknowledged heartbeat', isHeartbeatResponse);
  // The cluster receives two heartbeats more than the worker knows of. That widens the protocol's margin, so that a
  // correct worker passes on a busy machine too.
  relay.drop((message) => !isHeartbeat(message));
  await relay.next('a heartbeat', isHeartbeat);
  await relay.next('another heartbeat', isHeartbeat);
  relay.intercept(route);
  await fixture.untilLost(held.jobId);
  expect({ runningAfterLease: held.hold.running }).toEqual({ runningAfterLease: [] });
  relay.breakSessions();
  relay.heal();
  await expectSuccessAfterLoss(fixture, held);
  await untilPasses('the worker to log the lost attempt', () => expect(fixture.worker.output).toContain(held.jobId));
}

/** The rules that keep two attempts of a job from running at the same time. */
export const LEASE_CASES = {
  lapsedLease: {
    claim: 'a handler stops when its lease lapses, before the cluster gives the job away, and the worker logs the loss',
    check: (fixture) => expectLeaseToLapse(fixture, () => undefined),
  },

  deposedLeader: {
    claim: "a deposed leader's acknowledgements do not extend the lease",
    check: (fixture) =>
      expectLeaseToLapse(fixture, ({ heartbeat, answer }) => {
        if (heartbeat) answer?.({ sequence: heartbeat.sequence, leader: LOWEST_BALLOT, wantedIntervalMs: 0 });
      }),
  },

  renewedLease: {
    claim: 'heartbeats keep an attempt running for longer than its lease',
    async check(fixture) {
      const { jobId } = await fixture.submitHeld({ ...SHORT_LEASE, startToCloseTimeoutMs: SHORT_LEASE.lostAfterMs });
      expect((await fixture.finished(jobId)).attempts.at(-1)?.state).toBe('timedOut');
    },
  },

  delayedAssignment: {
    claim: 'an assignment that arrives after its attempt was lost never starts, even if heartbeats work again',
    async check(fixture) {
      const { relay } = fixture;
      const delayed: Message[] = [];
      let heartbeatsWork = true;
      relay.intercept((message) => {
        if (message.response?.assignments || message.response?.cancellations) delayed.push(message);
        else if (heartbeatsWork) message.deliver();
      });
      const held = await fixture.submitHeld(SHORT_LEASE);
      held.hold.release();
      const assignment = await until('the assignment', () => delayed.shift());
      heartbeatsWork = false;
      await fixture.untilLost(held.jobId);
      heartbeatsWork = true;
      await relay.next('an acknowledged heartbeat', isHeartbeatResponse);
      assignment.deliver();
      // The later messages stay behind for now. Otherwise a cancellation could stop the attempt before it shows.
      await relay.next('another acknowledged heartbeat', isHeartbeatResponse);
      relay.breakSessions();
      relay.heal();
      const job = await fixture.finished(held.jobId);
      expect({ lostAttemptStarted: held.hold.calls.includes(1) }).toEqual({ lostAttemptStarted: false });
      expect(statesWithLossesMerged(job)).toEqual(['lost', 'succeeded']);
    },
  },

  staleToken: {
    claim: 'an at-least-once attempt outlives its lease, and stops when Welcome says that its token is stale',
    async check(fixture) {
      const { relay } = fixture;
      const held = await fixture.startHeld({ ...SHORT_LEASE, mode: 'atLeastOnce' });
      relay.drop(() => true);
      await fixture.untilLost(held.jobId);
      const [attempt = 0] = held.hold.running;
      expect({ outlivedLease: attempt > 0 }).toEqual({ outlivedLease: true });
      relay.breakSessions();
      relay.heal();
      await relay.next('a Welcome that lists the attempt', ({ response }) => response?.welcome?.outdated.length);
      await held.hold.untilStopped(attempt);
      await expectSuccessAfterLoss(fixture, held);
    },
  },
} satisfies Record<string, ConformanceCase>;
