// Deliberate bugs in durable steps (pitfall P32): in the state machine, the coordinator and the TypeScript worker.
import { edit, mutant } from '../mutant.mjs';
import { ALL_FEATURES, DURABLE_STEPS, tests } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const worker = (file) => `libs/client/src/worker/${file}`;
const WRITE_JOURNAL = jobs('features/durable-steps/write-journal.ts');
const RUN_STATE = worker('durable/run-state.ts');
const START_GATE = worker('durable/start-gate.ts');

const JOBS_QUIET = [tests('libs/jobs', 'snooze.spec')];
const WORKER_QUIET = [tests('libs/client', 'worker/durable/methods.spec')];

export const DURABLE_STEP_MUTANTS = [
  mutant({
    id: 'p32-replay-lacks-newest-step',
    title: 'an attempt gets the journal without a step at its end, which then runs again',
    quietBecause: 'a suspended job’s journal ends with a wait',
    edits: [
      edit(
        'libs/contracts/src/durable-steps/journals.ts',
        "entries.filter(({ state }) => state !== 'interrupted')",
        "entries.filter(({ state, kind }, at) => state !== 'interrupted' && (kind !== 'step' || at < entries.length - 1))",
      ),
    ],
    dies: [ALL_FEATURES],
    quiet: JOBS_QUIET,
  }),
  mutant({
    id: 'p32-rejected-holder-goes-on',
    title: 'a holder goes on after a stale answer, whatever else has told it to stop',
    quietBecause: 'no attempt is replaced while it runs',
    // A replaced holder usually gets a cancellation or a new session before the answer, so those are ignored too.
    edits: [
      edit(
        RUN_STATE,
        'if (exit !== undefined && !canCorrect?.(answer)) this.exitWith(exit);',
        "if (exit?.kind === 'stopped') this.goesOn = true; else if (exit !== undefined && !canCorrect?.(answer)) this.exitWith(exit);",
      ),
      edit(RUN_STATE, '&& !this.host.isGivenUp()', ''),
      edit(RUN_STATE, 'haltUnlessActive(): void {', 'haltUnlessActive(): void { if (this.goesOn) return;'),
      edit(START_GATE, 'const isOwner = this.run.host', 'const isOwner = this.run.goesOn || this.run.host'),
    ],
    dies: [ALL_FEATURES],
    quiet: WORKER_QUIET,
  }),
  mutant({
    id: 'p32-write-not-fenced',
    title: 'a write counts whenever its job has an active attempt',
    quietBecause: 'no attempt is replaced while it runs',
    edits: [
      edit(WRITE_JOURNAL, 'attempt?.workerId !== workerId || !refersTo(write, attempt)', 'attempt === undefined'),
    ],
    dies: [ALL_FEATURES],
    quiet: JOBS_QUIET,
  }),
  mutant({
    id: 'p32-step-returns-before-answer',
    title: 'a step returns as soon as its result is sent',
    quietBecause: 'every write arrives',
    edits: [
      edit(
        worker('durable/step-runner.ts'),
        'run.checkAccepted(await run.send({ name, step }));',
        'void run.send({ name, step });',
      ),
    ],
    dies: [DURABLE_STEPS],
    quiet: WORKER_QUIET,
  }),
  mutant({
    id: 'p32-thawed-holder-starts-step',
    title: 'a holder starts a step after a long silence, without asking whether it was replaced',
    quietBecause: 'no worker is frozen or cut off',
    edits: [edit(START_GATE, 'const isOwner = this.run.host.confirmOwnership();', 'const isOwner = true;')],
    dies: [tests('libs/client', 'durable-run.spec'), DURABLE_STEPS],
    quiet: WORKER_QUIET,
  }),
  mutant({
    id: 'p32-caught-error-not-stored',
    title: 'a handler goes on after a caught error that is not stored',
    quietBecause: 'no step throws',
    edits: [edit(START_GATE, 'this.heldErrors.size > 0 ||', '')],
    dies: [DURABLE_STEPS],
    quiet: WORKER_QUIET,
  }),
  mutant({
    id: 'p32-write-not-resent',
    title: 'a write that a broken session has left unanswered is not sent again',
    quietBecause: 'no session breaks',
    edits: [edit('libs/rpc/src/worker/session.ts', 'this.modules.journalOutbox?.sessionLost();', '')],
    dies: [DURABLE_STEPS],
    quiet: WORKER_QUIET,
  }),
  mutant({
    id: 'p32-report-overtakes-write',
    title: 'the end of an attempt can reach the log before the attempt’s last write',
    quietBecause: 'commands reach the log in order',
    edits: [
      edit('apps/coordinator/src/features/workers/agent-session.ts', '|| this.journals.isOvertakenBy(received)', ''),
    ],
    dies: [tests('apps/coordinator', 'journal-writer.spec')],
    quiet: JOBS_QUIET,
  }),
  mutant({
    id: 'p32-resent-call-creates-children',
    title: 'a call that is written again creates its jobs again',
    quietBecause: 'no write is repeated',
    edits: [
      edit(jobs('features/durable-steps/calls/begin-call.ts'), 'if (child.jobId !== undefined) return child;', ''),
    ],
    dies: [tests('libs/jobs', 'begin-call.spec')],
    quiet: JOBS_QUIET,
  }),
  mutant({
    id: 'p32-children-outlive-caller',
    title: 'the jobs of a call go on after their caller has ended',
    quietBecause: 'no caller ends while it waits',
    edits: [
      edit(
        jobs('features/durable-steps/calls/cancel-called-jobs.ts'),
        "if (state !== 'waiting' && !cancelled) continue;",
        "if (state === 'waiting') continue;",
      ),
    ],
    dies: [DURABLE_STEPS],
    quiet: JOBS_QUIET,
  }),
  mutant({
    id: 'p32-wake-up-lost',
    title: 'a job is suspended on a wait that has ended since its worker saw it',
    quietBecause: 'no wait ends between its write and the end of its attempt',
    edits: [edit(jobs('life-cycle/suspend.ts'), 'mustWait(job.journal, name)', 'true')],
    dies: [DURABLE_STEPS],
    quiet: JOBS_QUIET,
  }),
  mutant({
    id: 'p32-early-signal-ignored',
    title: 'a handler waits for a signal that has already come',
    quietBecause: 'no signal comes early',
    edits: [
      edit(jobs('features/durable-steps/signals/handler-signals.ts'), 'useKeptSignal(state, entry, job, wait);', ''),
    ],
    dies: [DURABLE_STEPS],
    quiet: JOBS_QUIET,
  }),
  mutant({
    id: 'p32-old-worker-gets-journal',
    title: 'a worker without the feature journals gets a job that has one',
    quietBecause: 'all workers are new',
    edits: [edit(jobs('model/records/journals/journal-needs.ts'), 'return entries.length > 0 ?', 'return false ?')],
    dies: [DURABLE_STEPS],
    quiet: JOBS_QUIET,
  }),
];
