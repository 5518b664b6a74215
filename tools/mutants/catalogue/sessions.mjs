// Deliberate bugs that cause a command to be applied twice (pitfall P9 in docs/internals/mutants.md).
import { edit, mutant } from '../mutant.mjs';
import { tests, testsNamed } from '../places.mjs';

const SESSIONS = 'libs/jobs/src/model/tables/client-sessions.ts';
const IN_JOBS = [tests('libs/jobs', 'client-sessions.spec', 'checkpoint.full.spec', 'recorded-log.spec')];
const QUIET_JOBS = [tests('libs/jobs', 'submit-jobs.spec', 'assign-jobs.spec', 'report-attempts.spec')];

export const SESSION_MUTANTS = [
  mutant({
    id: 'p9-forgotten-reply-applies-again',
    title: 'a command whose reply was evicted is applied again when a late duplicate arrives',
    quietBecause: 'no duplicate arrives that late',
    edits: [edit(SESSIONS, 'if (sequence < session.forgottenBelow) return EVICTED;', '')],
    dies: IN_JOBS,
    quiet: QUIET_JOBS,
  }),
  mutant({
    id: 'p9-evicted-session-goes-on',
    title: 'a command of an older incarnation of a node is applied',
    quietBecause: 'no coordinator restarts while its commands are in flight',
    edits: [
      edit(SESSIONS, 'if (session !== undefined && origin.incarnation < session.incarnation) return undefined;', ''),
    ],
    dies: IN_JOBS,
    quiet: QUIET_JOBS,
  }),
  mutant({
    id: 'p9-refusals-not-remembered',
    title: 'a refusal is not stored, so a duplicate of the command may succeed',
    quietBecause: 'no command is in the log twice',
    edits: [
      edit(
        SESSIONS,
        "return { kind: 'new', store: (reply) => session.replies.set(sequence, { sequence, reply }) };",
        "return { kind: 'new', store: (reply) => { if (reply.type !== 'refused') session.replies.set(sequence, { sequence, reply }); } };",
      ),
    ],
    dies: IN_JOBS,
    quiet: QUIET_JOBS,
  }),
  mutant({
    id: 'p9-image-without-replies',
    title:
      'a checkpoint holds the sessions but not their replies, so a command resent after a restart is applied again',
    quietBecause: 'no node restarts from a checkpoint',
    edits: [edit(SESSIONS, 'lastUsedSlot, replies: [...this.replies.values()] };', 'lastUsedSlot, replies: [] };')],
    dies: IN_JOBS,
    // `quiet` lists tests that must still pass with this bug. It omits submit-jobs.spec, which restores a checkpoint
    // and so does hit the bug.
    quiet: [tests('libs/jobs', 'assign-jobs.spec', 'report-attempts.spec')],
  }),
  mutant({
    id: 'p9-acknowledges-the-unsettled',
    title: 'a coordinator acknowledges replies that it still waits for, and the state machine forgets them',
    quietBecause: 'no command is sent twice',
    edits: [
      edit(
        'apps/coordinator/src/kernel/commands/command-gateway.ts',
        'acknowledgedBelow: this.lowestPending() }',
        'acknowledgedBelow: sequence }',
      ),
    ],
    dies: [tests('apps/coordinator', 'command-gateway.spec', 'group.spec')],
    quiet: [testsNamed('apps/coordinator', 'a job submitted anywhere reaches a worker anywhere', 'group.spec')],
  }),
];
