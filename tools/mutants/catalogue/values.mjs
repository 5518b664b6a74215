// Deliberate bugs in the lifetime and the ownership of stored values (pitfall P35).
import { edit, mutant } from '../mutant.mjs';
import { FUZZER, tests } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const VALUE_TESTS = tests('libs/jobs', 'services/values/');

const quiet = [tests('libs/jobs', 'snooze.spec')];

export const VALUE_MUTANTS = [
  mutant({
    id: 'p35-sweep-misses-new-use',
    title: 'a value is dropped although an earlier command of the same log entry has named it',
    quietBecause: 'no value is named in the entry in which it expires',
    edits: [edit(jobs('services/values/expire-values.ts'), '  state.countValueUses();\n', '')],
    dies: [VALUE_TESTS],
    quiet,
  }),
  mutant({
    id: 'p35-unpacked-job-counts-again',
    title: 'a job that is unpacked counts its values a second time, so they stay for ever',
    quietBecause: 'no job with a value waits across a checkpoint',
    edits: [edit(jobs('model/storage/job-store.ts'), '      job.countedValues = heldValuesOf(job);\n', '')],
    dies: [FUZZER],
    quiet,
  }),
  mutant({
    id: 'p35-kept-run-loses-values',
    title: 'a run that has succeeded keeps no values, although its schedule keeps the run',
    quietBecause: 'nobody reads a run after the retention of its values',
    edits: [
      edit(
        jobs('services/values/finished-jobs.ts'),
        'if (job.firing === undefined) return;',
        "if (job.firing === undefined || job.state === 'succeeded') return;",
      ),
    ],
    dies: [VALUE_TESTS],
    quiet,
  }),
  mutant({
    id: 'p35-restored-copy-sweeps-original',
    title: 'a restored cluster goes on writing and deleting in the folder of the original',
    quietBecause: 'no cluster is restored',
    edits: [edit(jobs('model/jobs-state.ts'), '    this.valueStore.giveUpFolders();\n', '')],
    dies: [VALUE_TESTS],
    quiet,
  }),
];
