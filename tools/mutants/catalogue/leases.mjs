// Mutants (deliberate bugs) for pitfall P8: worker leases that go wrong with deposed leaders, pauses or clock drift.
import { edit, mutant } from '../mutant.mjs';
import { FAULT_FREE_SCHEDULER, SCHEDULER, tests, testsNamed } from '../places.mjs';

const COORDINATOR = 'apps/coordinator';
const HUB = `${COORDINATOR}/src/features/workers/heartbeat-hub.ts`;
const DECLARER = `${COORDINATOR}/src/features/workers/lost-declarer.ts`;
const GUARD = 'apps/worker-agent/src/guard/guard.ts';
const HEARTBEATS = 'libs/rpc/src/worker/heartbeats.ts';
const LEASE = 'libs/rpc/src/worker/lease.ts';

const QUIET_GROUP = [testsNamed(COORDINATOR, 'a job submitted anywhere reaches a worker anywhere', 'group.spec')];
const QUIET_WORKER = [
  testsNamed('libs/client', 'registers, runs its assignments', 'worker/worker.spec'),
  testsNamed('libs/rpc', 'come as seldom as the coordinators want', 'worker/heartbeats.spec'),
];
const IN_GROUP = [tests(COORDINATOR, 'heartbeat-hub.spec', 'planner-loop.spec', 'worker-liveness.spec', 'group.spec')];
const IN_WORKER = [tests('libs/rpc', 'worker/'), tests('libs/client', 'worker/')];
const IN_AGENT = [
  tests('libs/rpc', 'worker/lease.spec'),
  tests('apps/worker-agent', 'guard/lease.spec', 'assignments/worker-agent.spec'),
  SCHEDULER,
];
const QUIET_AGENT = [FAULT_FREE_SCHEDULER];

export const LEASE_MUTANTS = [
  mutant({
    id: 'p8-newest-heartbeat-acknowledged',
    title: 'a confirmation round acknowledges the newest heartbeat, which may have arrived after the round started',
    quietBecause: 'with a single leader, an old confirmation is as good as a new one',
    edits: [
      edit(
        HUB,
        `const known = batch.get(mark.workerId);
        // Acknowledge a heartbeat only if it is exactly the one that was sent to the leader for confirmation.
        if (known !== undefined && isSame(known.mark, mark)) known.acknowledge(known.mark, ballot);`,
        `const known = this.arrived.get(mark.workerId) ?? batch.get(mark.workerId);
            if (known !== undefined) known.acknowledge(known.mark, ballot);`,
      ),
    ],
    dies: IN_GROUP,
    quiet: QUIET_GROUP,
  }),
  mutant({
    id: 'p8-lost-without-confirmation',
    title: 'a leader declares attempts lost without being confirmed by a quorum',
    quietBecause: 'a single leader receives every heartbeat',
    edits: [edit(DECLARER, 'await this.modules.confirm();', '')],
    dies: IN_GROUP,
    quiet: QUIET_GROUP,
  }),
  mutant({
    id: 'p8-old-verdict-stands',
    title: 'attempts are declared lost although a heartbeat arrived while the leader was being confirmed',
    quietBecause: 'a worker that has been silent until its timeout stays silent',
    edits: [
      edit(
        DECLARER,
        'if (this.busy || isEmpty(liveness.findLost(view))) return;',
        'const before = liveness.findLost(view);\n    if (this.busy || isEmpty(before)) return;',
      ),
      edit(DECLARER, 'const found = liveness.findLost(view);', 'const found = before;'),
    ],
    dies: IN_GROUP,
    quiet: QUIET_GROUP,
  }),
  mutant({
    id: 'p8-paused-leader-blames',
    title: 'a leader that was paused counts the pause as missed heartbeats of its workers',
    quietBecause: 'no leader is paused',
    edits: [
      edit(
        `${COORDINATOR}/src/features/workers/worker-liveness.ts`,
        'for (const known of this.records.values()) known.atMs = Math.min(now, known.atMs + gapMs);',
        '',
      ),
    ],
    dies: IN_GROUP,
    quiet: QUIET_GROUP,
  }),
  mutant({
    id: 'p8-lease-from-the-newest-sent',
    title: 'an acknowledgement extends the lease from the newest heartbeat instead of the acknowledged heartbeat',
    quietBecause: 'each acknowledgement arrives before the next heartbeat is sent',
    edits: [
      edit(
        HEARTBEATS,
        'this.modules.onAcknowledged(sentAtMs);',
        'this.modules.onAcknowledged(Math.max(sentAtMs, ...unanswered.values()));',
      ),
    ],
    dies: IN_WORKER,
    quiet: QUIET_WORKER,
  }),
  mutant({
    id: 'p8-lease-of-a-deposed-leader',
    title: 'an acknowledgement extends the lease although the worker has seen a higher ballot',
    quietBecause: 'there is only one leader',
    edits: [
      edit(
        HEARTBEATS,
        'if (leader === null || (this.#leader !== undefined && compareBallots(leader, this.#leader) < 0)) return;',
        'if (leader === null) return;',
      ),
    ],
    dies: IN_WORKER,
    quiet: QUIET_WORKER,
  }),
  mutant({
    id: 'p8-lease-without-margin',
    title: 'a worker uses its whole lease, with no margin for clock drift and for stopping its attempts',
    quietBecause: 'no lease expires',
    edits: [edit(LEASE, 'return Math.max(1, lostAfterMs - marginMs);', 'return Math.max(1, lostAfterMs);')],
    dies: IN_WORKER,
    quiet: QUIET_WORKER,
  }),
  mutant({
    id: 'p8-guard-revives-a-lapsed-lease',
    title: 'a guard that was frozen lets a delayed heartbeat renew leases that have already expired',
    quietBecause: 'no guard is frozen',
    edits: [edit(GUARD, 'this.#endLapsed(Math.max(atMs, this.modules.clock.monotonicMs()));', '')],
    dies: IN_AGENT,
    quiet: QUIET_AGENT,
  }),
  mutant({
    id: 'p8-late-order-runs',
    title: 'a guard launches an order whose lease expired while the order waited in the socket',
    quietBecause: 'no order waits in the socket until its lease expires',
    edits: [
      edit(GUARD, 'this.#endLapsed(this.modules.clock.monotonicMs());\n    for (const lease of', 'for (const lease of'),
    ],
    dies: IN_AGENT,
    quiet: QUIET_AGENT,
  }),
  mutant({
    id: 'p8-gap-forgotten',
    title: 'an agent starts an attempt that was assigned before a heartbeat gap as long as the lease',
    quietBecause: 'heartbeats have no such gap',
    edits: [edit(LEASE, 'return Math.max(this.#longestMs, nowMs - this.lastMs);', 'return nowMs - this.lastMs;')],
    dies: IN_AGENT,
    quiet: QUIET_AGENT,
  }),
];
