// Deliberate bugs in making a prefetched job behave as one that is still waiting (pitfall P27).
import { edit, mutant } from '../mutant.mjs';
import { PREFETCH, tests, testsNamed } from '../places.mjs';

const RECALLS = 'libs/jobs/src/features/recalls/recalls.ts';
const RULES = 'libs/jobs/src/services/placement/prefetch.ts';
const ORDER = 'libs/jobs/src/services/placement/prefetch-order.ts';
const LOSE_ATTEMPT = 'libs/jobs/src/life-cycle/lose-attempt.ts';
const WAITER = 'apps/coordinator/src/kernel/commands/recall-waiter.ts';

const UNDISTURBED = 'no command affects a prefetched job';
const NO_SILENCE = 'every worker answers at once';
const NO_LOSS = 'no worker dies';

function recallMutant(name, title, quietBecause, ...edits) {
  return mutant({
    id: `p27-${name}`,
    title,
    quietBecause,
    edits,
    dies: [PREFETCH, tests('libs/jobs', 'recalls.spec')],
    quiet: [testsNamed('libs/jobs', 'is not disturbed by', 'recalls.spec')],
  });
}

function celeryMutant(name, title, quietBecause, ...edits) {
  return { ...recallMutant(name, title, quietBecause, ...edits), dies: [tests('libs/jobs', 'recalls.spec')] };
}

export const RECALL_MUTANTS = [
  celeryMutant(
    'only-last-queue-is-recalled',
    'a job is passed by a later job of its queue, unless a Celery worker has prefetched from that queue last',
    'each worker consumes one queue',
    edit(ORDER, 'if (inTurn.size === 0) return jobs.slice(-1);', 'if (inTurn.size >= 0) return jobs.slice(-1);'),
  ),
  celeryMutant(
    'turns-ignore-priority',
    'a Celery worker prefetches a task although another of its queues has a more urgent one',
    'all tasks have one priority',
    edit(ORDER, ': other.priority > job.priority;', ': false;'),
  ),
  recallMutant(
    'pause-recalls-nothing',
    'a prefetched job starts after its queue was paused',
    UNDISTURBED,
    edit(RECALLS, ' || isPauseBlock(state.queues.block(queue, state.timeMs))', ''),
  ),
  recallMutant(
    'key-pause-recalls-nothing',
    'a prefetched job starts after its key was paused in a named limit',
    UNDISTURBED,
    edit(RECALLS, " || command.type === 'pauseLimitKey'", ''),
  ),
  recallMutant(
    'own-key-limit-recalls-nothing',
    'a prefetched job starts after its key has got its own limit in a named limit',
    UNDISTURBED,
    edit(RECALLS, "command.type === 'setLimitKey' || ", ''),
  ),
  {
    ...recallMutant(
      'named-limit-answers-early',
      'a change of a named limit is answered before the workers have answered its recalls',
      UNDISTURBED,
      edit(WAITER, 'if (isLimitCommand(command)) return RECALL_WAIT_MS;', ''),
    ),
    dies: [PREFETCH, tests('apps/coordinator', 'recall-waiter.spec')],
  },
  recallMutant(
    'limit-recalls-nothing',
    'a prefetched job starts after its queue has got a limit',
    UNDISTURBED,
    edit(RECALLS, '!hasPlainQueue(state, job) || ', ''),
  ),
  recallMutant(
    'key-limit-recalls-nothing',
    'a prefetched job with a key starts after its queue has got a limit per key',
    UNDISTURBED,
    edit(RULES, 'queue?.limitsKeys || ', ''),
  ),
  recallMutant(
    'cordon-recalls-nothing',
    'a prefetched job starts on a worker that was cordoned',
    UNDISTURBED,
    edit(RECALLS, "worker.scheduled.scheduling !== 'active'", "worker.scheduled.scheduling === 'draining'"),
  ),
  recallMutant(
    'cancellation-recalls-nothing',
    'a prefetched job starts after its cancellation was answered',
    UNDISTURBED,
    edit(RECALLS, '(isStopping(job) || state.parents.willCancel(job))', 'false'),
  ),
  recallMutant(
    'urgent-job-recalls-nothing',
    'prefetched jobs start before a more urgent one',
    'all jobs have one priority',
    edit(RECALLS, ' || lastJobs.some((last) => hasRival(state, last, worker, ready.grown))', ''),
  ),
  recallMutant(
    'delayed-job-recalls-nothing',
    'prefetched jobs start before a more urgent one whose delay has ended',
    'all jobs have one priority',
    edit(RECALLS, 'ready.grown.size === 0) return;', "command.type !== 'submitJobs') return;"),
  ),
  recallMutant(
    'change-recalls-nothing',
    'a change of a prefetched job is refused, although the job has not started',
    UNDISTURBED,
    edit(
      RECALLS,
      "command.type === 'changeJob' && !command.releaseKey",
      "command.type === 'changeJob' && command.releaseKey",
    ),
  ),
  recallMutant(
    'replacement-recalls-nothing',
    'a duplicate runs after the prefetched job that it should have replaced',
    UNDISTURBED,
    edit(RECALLS, 'if (replacesPending(spec)) return true;', 'if (replacesPending(spec)) return false;'),
  ),
  recallMutant(
    'repeated-command-answered-early',
    'a command that repeats a recall is answered before the worker',
    NO_SILENCE,
    edit(RECALLS, '  entry.recalls ??= [];', '  if (isRepeated) return;\n  entry.recalls ??= [];'),
  ),
  recallMutant(
    'answer-before-worker',
    'a command is answered without waiting for the recalled worker',
    NO_SILENCE,
    edit(
      WAITER,
      'if (recalls === undefined) return reply;',
      'if (!recalls?.some(({ jobIds }) => jobIds)) return reply;',
    ),
  ),
  recallMutant(
    'submission-waits-too-long',
    'a submission waits for a silent worker as long as a pause does',
    NO_SILENCE,
    edit(WAITER, 'return SUBMISSION_RECALL_WAIT_MS;', 'return RECALL_WAIT_MS;'),
  ),
  mutant({
    id: 'p27-silence-is-success',
    title: 'a replacement takes the job of a silent worker for started, and its payload is dropped',
    quietBecause: NO_SILENCE,
    edits: [
      edit(
        WAITER,
        '        const jobId = (this.findRecallable',
        "        if (command.type === 'submitJobs') return propose({ ...command, skipsRecall: true }, options);\n        const jobId = (this.findRecallable",
      ),
    ],
    dies: [tests('apps/coordinator', 'recall-waiter.spec')],
    quiet: [testsNamed('apps/coordinator', 'is answered after the worker', 'recall-waiter.spec')],
  }),
  recallMutant(
    'other-queue-waits',
    'the pause of another queue waits for a recalled worker',
    NO_SILENCE,
    edit(RECALLS, '  if (!subjects.queues.has(queue)) return false;\n', ''),
  ),
  recallMutant(
    'silence-gives-back',
    'a job whose worker has not answered is taken back, so that it can be changed',
    NO_SILENCE,
    edit(
      RECALLS,
      'import { reservedFor }',
      "import { giveBack } from '../../life-cycle/give-back.js';\nimport { reservedFor }",
    ),
    edit(
      RECALLS,
      'isRecallable(state, job));',
      "isRecallable(state, job));\n  if (command.type === 'changeJob') for (const job of jobs.splice(0)) { giveBack(state, entry, job); }",
    ),
  ),
  recallMutant(
    'given-back-attempt-stays',
    'a job that was given back shows a lost attempt, and first runs as attempt 2',
    UNDISTURBED,
    edit(LOSE_ATTEMPT, 'mayForgetAttempt(state, job) && isGivenBack', 'false'),
  ),
  recallMutant(
    'unknown-start-is-forgotten',
    'a lost attempt without a recorded start is forgotten, although it may have run',
    NO_LOSS,
    edit(LOSE_ATTEMPT, 'mayForgetAttempt(state, job) && isGivenBack', 'mayForgetAttempt(state, job)'),
  ),
  recallMutant(
    'unknown-start-is-a-loss',
    'a lost attempt without a recorded start counts towards maxLostAttempts',
    NO_LOSS,
    edit(LOSE_ATTEMPT, '!isGivenBack && !mayHaveRun', '!isGivenBack'),
  ),
  recallMutant(
    'prefetched-after-loss',
    'a job that may have run is prefetched again',
    NO_LOSS,
    edit(RULES, '  if (job.lastAttemptNumber > 0) return false;\n', ''),
  ),
  recallMutant(
    'single-loss-prefetched',
    'a job with maxLostAttempts 1 is prefetched',
    NO_LOSS,
    edit(RULES, ' && spec.maxLostAttempts > 1', ''),
  ),
  recallMutant(
    'five-for-each-slot',
    'a worker prefetches five jobs for each slot',
    'no job is short enough',
    edit(RULES, 'const PREFETCHED_PER_CAPACITY = 4;', 'const PREFETCHED_PER_CAPACITY = 5;'),
  ),
];
