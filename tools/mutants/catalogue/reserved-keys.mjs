// Deliberate bugs in the keys that `uniqueForMs` reserves (pitfall P22).
import { edit, mutant } from '../mutant.mjs';
import { FUZZER, tests, UNIQUE_KEY_FUZZER } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const RESERVED_KEYS = jobs('life-cycle/reserved-keys.ts');
const OTHER_HANDLER = jobs('features/unique-jobs/refuse-other-handler.ts');

const BY_FUZZER = { dies: [FUZZER], quiet: [tests('libs/jobs', 'unique-jobs.spec')] };

export const RESERVED_KEY_MUTANTS = [
  mutant({
    id: 'p22-merged-into-other-handler',
    title: 'a submission is dropped for a pending job of another handler',
    quietBecause: 'each handler has its own keys',
    edits: [edit(OTHER_HANDLER, '(holder.isReserved || !takesKey)', 'holder.isReserved')],
    ...BY_FUZZER,
    dies: [UNIQUE_KEY_FUZZER],
  }),
  mutant({
    id: 'p22-ended-order-answers-other-handler',
    title: 'a key whose job has ended answers a submission for another handler',
    quietBecause: 'each handler has its own keys',
    edits: [edit(OTHER_HANDLER, 'if (original === undefined) return', 'if (original?.job === undefined) return')],
    ...BY_FUZZER,
    dies: [UNIQUE_KEY_FUZZER],
  }),
  mutant({
    id: 'p22-reservation-counts-from-submission',
    title: 'uniqueForMs counts from the submission instead of the end of the job',
    quietBecause: 'jobs take much less time than their keys are reserved for',
    edits: [edit(RESERVED_KEYS, 'timeMs + reservation.uniqueForMs', 'job.submittedAtMs + reservation.uniqueForMs')],
    ...BY_FUZZER,
  }),
  mutant({
    id: 'p22-late-message-starts-order',
    title: 'a message for an order that has ended creates another job',
    quietBecause: 'no message comes late',
    edits: [
      edit(
        jobs('features/durable-steps/messages/send-message.ts'),
        'reserved !== undefined && reserved.job === undefined',
        'false',
      ),
    ],
    ...BY_FUZZER,
  }),
  mutant({
    id: 'p22-retry-takes-reserved-key',
    title: 'a job is retried or moved onto a key that a finished job has reserved',
    quietBecause: 'no key has had two jobs',
    edits: [edit(jobs('features/unique-jobs/refuse-taken-key.ts'), 'reserved.jobId !== jobId', 'false')],
    ...BY_FUZZER,
  }),
  mutant({
    id: 'p22-duplicate-reserves-nothing',
    title: 'a duplicate with uniqueForMs leaves the key of its original unreserved',
    quietBecause: 'all submissions of a key have the same options',
    edits: [edit(jobs('features/unique-jobs/duplicates.ts'), 'reserveKey(state, target, spec.uniqueForMs)', '')],
    ...BY_FUZZER,
  }),
  mutant({
    id: 'p22-deleted-job-keeps-key',
    title: 'a key stays reserved for a job that was deleted',
    quietBecause: 'no order is deleted',
    edits: [edit(jobs('features/deletion/delete-job.ts'), 'state.keyReservations.delete(reservation)', '')],
    ...BY_FUZZER,
  }),
];
