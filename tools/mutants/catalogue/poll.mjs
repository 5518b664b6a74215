// Deliberate bugs that the tests must catch, in polling. They end a wait at the wrong time (pitfall P21).
import { edit, mutant } from '../mutant.mjs';
import { tests } from '../places.mjs';

const POLL = 'libs/jobs/src/life-cycle/poll.ts';
const NOT_YET = 'libs/jobs/src/life-cycle/not-yet.ts';
const dies = [tests('libs/jobs', 'poll.spec')];
const quiet = [tests('libs/jobs', 'snooze.spec')];

export const POLL_MUTANTS = [
  mutant({
    id: 'p21-poll-deadline-moves',
    title: 'each check moves the deadline of its poll',
    quietBecause: 'no job polls',
    edits: [edit(POLL, 'job.polling?.deadlineMs ?? ', '')],
    dies,
    quiet,
  }),
  mutant({
    id: 'p21-poll-sleeps-past-deadline',
    title: 'the last check comes after the deadline',
    quietBecause: 'no job polls',
    edits: [edit(POLL, 'Math.min(poll.everyMs, deadlineMs - entry.timeMs)', 'poll.everyMs')],
    dies,
    quiet,
  }),
  mutant({
    id: 'p21-poll-losses-add-up',
    title: 'losses add up over a long poll',
    quietBecause: 'no job polls',
    edits: [edit(POLL, 'job.lostAttempts = 0;', '')],
    dies,
    quiet,
  }),
  mutant({
    id: 'p21-poll-stopped-check-polls-on',
    title: 'a check that was stopped counts as not yet',
    quietBecause: 'no job polls',
    edits: [edit(NOT_YET, "outcome !== 'failed' || message", 'message')],
    dies,
    quiet,
  }),
];
