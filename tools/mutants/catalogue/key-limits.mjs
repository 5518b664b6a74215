// Deliberate bugs in rates per key, unique jobs, debouncing, snoozes and a queue's cap, which only the simulator's world
// `key-limits` is asked to catch.
import { edit, mutant } from '../mutant.mjs';
import { KEY_LIMITS, testsNamed } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;

const IN_SIMULATOR = {
  dies: [KEY_LIMITS],
  quiet: [testsNamed('libs/jobs', 'limit jobs without a key', 'key-rates.spec')],
};

export const KEY_LIMIT_MUTANTS = [
  mutant({
    id: 'p22-next-token-fills-key-bucket',
    title: "the timer for a key's next token fills the key's whole bucket",
    quietBecause: 'no key uses up its burst',
    edits: [
      edit(
        jobs('model/tables/queues/key-rates.ts'),
        'this.update(bucket, refilled(this.rateOf(bucket), bucket.level, timeMs));',
        'this.update(bucket, fullBucket(this.rateOf(bucket), timeMs));',
      ),
    ],
    ...IN_SIMULATOR,
  }),
  mutant({
    id: 'p22-unique-key-free-during-back-off',
    title: 'a started job lets the next job of its unique key start while it waits for its next attempt',
    quietBecause: 'no attempt fails or snoozes',
    edits: [
      edit(
        jobs('model/tables/jobs/unique-keys.ts'),
        'return started !== undefined && started.handle !== job.handle;',
        "return started !== undefined && started.handle !== job.handle && started.state !== 'waiting';",
      ),
    ],
    ...IN_SIMULATOR,
  }),
  mutant({
    id: 'p21-debounce-keeps-first-delay',
    title: "a replacement's delay counts from the job's first submission",
    quietBecause: 'no delayed job is replaced',
    edits: [
      edit(jobs('life-cycle/replace-job.ts'), 'notBeforeMs(spec, nowMs)', 'notBeforeMs(spec, job.submittedAtMs)'),
    ],
    ...IN_SIMULATOR,
  }),
  mutant({
    id: 'p21-snooze-counts-from-worker-time',
    title: 'a snooze counts from the time that the worker reported, and not from its log entry',
    quietBecause: 'clocks agree, and reports arrive at once',
    edits: [edit(jobs('life-cycle/snooze.ts'), 'entry.timeMs + end.snoozeMs', 'finishedAtMs + end.snoozeMs')],
    ...IN_SIMULATOR,
  }),
  mutant({
    id: 'p22-cap-ignores-waiting',
    title: 'jobs that wait for their next attempt don’t count against the cap',
    quietBecause: 'no attempt fails in a full queue',
    edits: [
      edit(jobs('model/tables/queues/queue-entry.ts'), 'this.counts.waiting + this.counts.ready', 'this.counts.ready'),
    ],
    ...IN_SIMULATOR,
  }),
];
