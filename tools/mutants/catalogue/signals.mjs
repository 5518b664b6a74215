// Deliberate bugs that the tests must catch, in steps that wait for a signal. They make a step run out of turn or never
// (pitfall P25).
import { edit, mutant } from '../mutant.mjs';
import { APPROVAL_FUZZER, SIGNALS, tests, testsNamed } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const UNIT = tests('libs/jobs', 'signals.spec');
const quiet = [testsNamed('libs/jobs', 'is listed until its signal comes', 'signals.spec')];

export const SIGNAL_MUTANTS = [
  mutant({
    id: 'p25-early-signal-forgotten',
    title: 'a step waits although its signal was kept',
    quietBecause: 'no signal comes early',
    edits: [edit(jobs('features/signals/wait-step.ts'), 'if (signal !== undefined) return', 'if (false) return')],
    dies: [SIGNALS, UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-retry-reuses-signal',
    title: 'a retry keeps the signal of the earlier run',
    quietBecause: 'no workflow is retried',
    edits: [
      edit(
        jobs('model/storage/children-entry.ts'),
        'signalKeys && { signalKeys }',
        'signalKeys && { signalKeys, signal: this.noteOf(index).signal }',
      ),
    ],
    dies: [SIGNALS, UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-resent-signal-reaches-retry',
    title: 'a request that is sent again after a retry signals the new run',
    quietBecause: 'no request is repeated',
    edits: [edit(jobs('features/signals/signal-job.ts'), 'signalKeys.includes(key)', 'false')],
    // The simulator misses this bug: it runs at feature level 19, where the workflow also stores the signal's key.
    dies: [UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-resent-signal-reaches-retried-item',
    title: 'a request that is sent again approves an item that a retry has started afresh',
    quietBecause: 'no request is repeated',
    edits: [edit(jobs('features/signals/signal-job.ts'), 'if (isKnownInnerKey(innerKey)) return', 'if (false) return')],
    dies: [APPROVAL_FUZZER],
    quiet,
  }),
  mutant({
    id: 'p25-inner-approval-outlives-parameter',
    title: 'a retry with other parameters keeps the approvals of nested workflows',
    quietBecause: 'no workflow is retried',
    edits: [
      edit(
        'apps/coordinator/src/features/workflows/outdated-steps.ts',
        'kept && this.byInnerApproval(index, kept)',
        'undefined',
      ),
    ],
    dies: [APPROVAL_FUZZER],
    quiet,
  }),
  mutant({
    id: 'p25-second-level-approval-stands',
    title: 'a retry with other parameters asks again only in the first level of nesting, and in no item',
    quietBecause: 'no workflow is retried',
    edits: [edit(jobs('life-cycle/retry-selection.ts'), 'return asksAgain || reaskedSteps', 'return reaskedSteps')],
    dies: [APPROVAL_FUZZER],
    quiet,
  }),
  mutant({
    id: 'p25-approval-of-succeeded-item-stands',
    title: 'a retry with other parameters keeps the approvals of items that have succeeded',
    quietBecause: 'no workflow is retried',
    edits: [edit(jobs('life-cycle/retry-selection.ts'), '[...unsuccessful, ...answered]', 'unsuccessful')],
    dies: [APPROVAL_FUZZER],
    quiet,
  }),
  mutant({
    id: 'p25-second-signal-replaces-first',
    title: 'a second early signal replaces the first',
    quietBecause: 'each step gets one signal',
    edits: [edit(jobs('features/signals/signal-job.ts'), 'if (kept !== undefined) return', 'if (false) return')],
    dies: [SIGNALS, UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-timeout-approves',
    title: 'a step that times out succeeds',
    quietBecause: 'every signal comes in time',
    edits: [
      edit(
        jobs('life-cycle/wait-steps.ts'),
        'endWaitStep(state, entry, step, `timed out: no signal came within ${timeout}`)',
        'endWaitStep(state, entry, step)',
      ),
    ],
    dies: [SIGNALS, UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-replaced-dependent-listed',
    title: 'a run is listed as having used a day although a later run has done its work again',
    quietBecause: 'each day has one run',
    edits: [edit('apps/coordinator/src/features/schedules/dependent-runs.ts', 'if (redone.has(work)) continue;', '')],
    dies: [tests('apps/coordinator', 'dependent-runs.spec')],
    quiet: [testsNamed('apps/coordinator', 'only the runs that the success', 'dependent-runs.spec')],
  }),
  mutant({
    id: 'p25-wait-notice-ignores-days-before',
    title: 'the notice about days without a run compares the same day, whatever daysBefore says',
    quietBecause: 'every step waits for the same day',
    edits: [
      edit(
        'libs/job-file/src/notices/wait-findings.ts',
        'this.runsOn(own, addDays(missing, days))',
        'this.runsOn(own, missing)',
      ),
    ],
    dies: [tests('libs/job-file', 'wait-findings.spec')],
    quiet: [testsNamed('libs/job-file', 'gets no notice', 'wait-findings.spec')],
  }),
];
