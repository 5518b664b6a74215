// Deliberate bugs (mutants) that the tests must catch. Those with ids P21… break job delays, deadlines and retries.
// Those with ids P22… break queue limits.
import { edit, mutant } from '../mutant.mjs';
import { testsNamed, tests } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;

const TIME = {
  dies: [tests('libs/jobs', 'timers.spec')],
  quiet: [testsNamed('libs/jobs', 'waits for a delay, and is ready|waits for a time, and is ready', 'timers.spec')],
};
const LIMITS = {
  dies: [tests('libs/jobs', 'queues.spec')],
  quiet: [testsNamed('libs/jobs', 'a paused queue starts nothing, lets go on what runs', 'queues.spec')],
};
const STAMPS = {
  dies: [tests('apps/coordinator', 'stamp-clock.spec')],
  quiet: [testsNamed('apps/coordinator', 'is the wall clock, also when', 'stamp-clock.spec')],
};

export const SCHEDULER_RULE_MUTANTS = [
  mutant({
    id: 'p21-deadline-after-the-start',
    title: 'the start deadline also expires a job that had started and was lost',
    quietBecause: 'no attempt is lost',
    edits: [
      edit(
        jobs('model/storage/job-entry.ts'),
        'for (const attempt of this.attempts) if (attempt.startedAtMs !== undefined) return undefined;',
        '',
      ),
    ],
    ...TIME,
  }),
  mutant({
    id: 'p21-wait-before-deadline',
    title: 'a waiting job becomes ready although its start deadline has also passed',
    quietBecause: 'the log’s time advances promptly, unless there was no leader for a while',
    edits: [
      edit(
        jobs('life-cycle/job-timer.ts'),
        'if (expiryMs !== undefined && expiryMs <= entry.timeMs) {',
        "if (job.state !== 'waiting' && expiryMs !== undefined && expiryMs <= entry.timeMs) {",
      ),
    ],
    ...TIME,
  }),
  mutant({
    id: 'p21-expired-job-assigned',
    title: 'a job is assigned after its deadline if the log has not expired it yet',
    quietBecause: 'the log expires the job within milliseconds',
    edits: [
      edit(
        jobs('features/jobs/assign-jobs.ts'),
        "if (expiryMs !== undefined && expiryMs <= entry.timeMs) return 'jobExpired';",
        '',
      ),
    ],
    ...TIME,
  }),
  mutant({
    id: 'p21-one-try-too-many',
    title: 'a job gets one more attempt than its retry policy allows',
    quietBecause: 'no job uses up its attempts',
    edits: [
      edit(
        jobs('life-cycle/finish-attempt.ts'),
        'job.failedAttempts >= retry.maxAttempts',
        'job.failedAttempts > retry.maxAttempts',
      ),
    ],
    ...TIME,
  }),
  mutant({
    id: 'p21-cancelled-job-retried',
    title: 'a job that is being cancelled runs again when its attempt fails',
    quietBecause: 'a cancelled attempt ends as cancelled, unless it fails by itself at that moment',
    edits: [
      edit(
        jobs('life-cycle/finish-attempt.ts'),
        "if (mustAttemptStop(job) || mode === 'atMostOnce' ||",
        "if (mode === 'atMostOnce' ||",
      ),
    ],
    ...TIME,
  }),
  mutant({
    id: 'p21-jitter-beyond-the-longest-wait',
    title: 'jitter is added to a backoff instead of subtracted, which exceeds the maximum delay',
    quietBecause: 'ordinary tests do not measure delays that precisely',
    edits: [edit(jobs('model/records/jobs/job-times.ts'), 'return waitMs - ((a >>> 0)', 'return waitMs + ((a >>> 0)')],
    ...TIME,
  }),
  mutant({
    id: 'p21-timer-outlives-its-wait',
    title: 'a job that is cancelled while it waits keeps its timer',
    quietBecause: 'the stale timer has no effect until it is due',
    edits: [
      edit(
        jobs('model/tables/jobs/job-table.ts'),
        'job.revision += 1; this.timers.update(job);',
        'job.revision += 1; if (job.nextDueMs !== undefined) this.timers.update(job);',
      ),
    ],
    dies: TIME.dies,
    quiet: [testsNamed('libs/jobs', 'is the same on every replica|without a wait makes the job ready', 'timers.spec')],
  }),
  mutant({
    id: 'p22-one-more-than-the-limit',
    title: 'a queue runs one job more than its limit',
    quietBecause: 'a queue is rarely full, and one extra job goes unnoticed',
    edits: [
      edit(
        jobs('model/tables/queues/limiter.ts'),
        'Math.max(0, maxRunning - running)',
        'Math.max(0, maxRunning + 1 - running)',
      ),
    ],
    ...LIMITS,
  }),
  mutant({
    id: 'p22-lost-attempt-holds-its-key',
    title: 'a lost attempt counts against its key’s limit forever',
    quietBecause: 'no attempt is lost',
    edits: [
      edit(
        jobs('model/tables/queues/queue-entry.ts'),
        'else this.keys.release(key);',
        "else if (to !== 'ready') this.keys.release(key);",
      ),
    ],
    ...LIMITS,
  }),
  mutant({
    id: 'p22-bucket-full-too-soon',
    title: 'a token bucket counts as full a fraction of a millisecond early',
    quietBecause: 'rates divide seconds evenly',
    edits: [
      edit(jobs('model/tables/queues/token-bucket.ts'), 'Math.ceil(units / tokens)', 'Math.floor(units / tokens)'),
    ],
    ...LIMITS,
  }),
  mutant({
    id: 'p22-new-rate-fills-the-bucket',
    title: 'changing a queue’s rate refills its token bucket',
    quietBecause: 'rates are set once',
    edits: [
      edit(
        jobs('model/tables/queues/queue-setup.ts'),
        'else this.bucket = rebased(before, after, refilled(before, this.bucket, timeMs));',
        'else this.bucket = fullBucket(after, timeMs);',
      ),
    ],
    ...LIMITS,
  }),
  mutant({
    id: 'p22-no-displacement-within-a-key',
    title: 'a job waits behind earlier, unstarted jobs of its key although it has a higher priority',
    quietBecause: 'all jobs of a key have the same priority',
    edits: [
      edit(
        jobs('model/tables/queues/key-groups.ts'),
        'if (last === undefined || !isAssignedFirst(first, last)) break;',
        'if (last === undefined || open.size > 0) break;',
      ),
    ],
    ...LIMITS,
  }),
  mutant({
    id: 'p22-key-limits-forgotten-at-restart',
    title: 'a restored state offers more jobs of a key than may start',
    quietBecause: 'no coordinator restarts',
    edits: [
      edit(
        jobs('checkpoints/restore-state.ts'),
        'this.finishActive(counters.tokenCounter); yield* this.finishQueues();',
        'this.finishActive(counters.tokenCounter);',
      ),
    ],
    ...LIMITS,
  }),
  mutant({
    id: 'p22-plan-forgets-what-is-proposed',
    title: 'the planner ignores its pending proposals and so exceeds a queue’s limit',
    quietBecause: 'the state machine refuses the excess assignments',
    edits: [
      edit(
        'libs/scheduling/src/planner.ts',
        'this.reservations.ofQueue(queue) >= view.queueRoom(queue)',
        'view.queueRoom(queue) === 0',
      ),
    ],
    dies: [tests('libs/scheduling', 'explain.spec')],
    quiet: [testsNamed('libs/scheduling', 'proposes higher priorities first', 'explain.spec')],
  }),
  mutant({
    id: 'p21-stamps-follow-a-clock-set-ahead',
    title:
      'a leader whose wall clock is set an hour ahead stamps that time into the log, and no delay ends for an hour',
    quietBecause: 'no clock is changed',
    edits: [
      edit(
        'apps/coordinator/src/kernel/leadership/stamp-clock.ts',
        'if (Math.abs(jumpMs) <= maxSkewMs) return',
        'if (jumpMs > 0 || Math.abs(jumpMs) <= maxSkewMs) return',
      ),
    ],
    ...STAMPS,
  }),
  mutant({
    id: 'p21-a-jump-confirmed-by-old-words',
    title: 'times that peers reported before a clock jump count as confirming the jump',
    quietBecause: 'no clock is changed',
    edits: [edit('apps/coordinator/src/kernel/leadership/stamp-clock.ts', ' && heardAtMs > sinceMs', '')],
    ...STAMPS,
  }),
  mutant({
    id: 'p22-remedy-by-the-limit',
    title: 'explain suggests a per-key limit of the old limit plus one, instead of the running jobs plus one',
    quietBecause: 'limits are never lowered below the number of running jobs',
    edits: [
      edit('libs/scheduling/src/explain/queue-reasons.ts', '${flags} ${running + 1}', '${flags} ${maxRunning + 1}'),
    ],
    dies: [tests('libs/scheduling', 'explain.spec')],
    quiet: [testsNamed('libs/scheduling', 'run keyFull: names', 'explain.spec')],
  }),
  mutant({
    id: 'p22-nobody-is-ahead',
    title: 'explain omits that jobs ahead in the queue would take the room that its remedy creates',
    quietBecause: 'one job waits at a time',
    edits: [
      edit(
        'libs/scheduling/src/explain/order-reasons.ts',
        'isAlone || before >= queueRoom(view, job.spec.queue)',
        'isAlone',
      ),
    ],
    dies: [tests('libs/scheduling', 'explain.spec')],
    quiet: [testsNamed('libs/scheduling', 'run queueFull: names', 'explain.spec')],
  }),
];
