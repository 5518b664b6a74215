// Deliberate bugs in messages and restarts (pitfall P33).
import { edit, mutant } from '../mutant.mjs';
import { DURABLE_STEPS, FUZZER, tests, testsNamed } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const RECEIVE = jobs('features/durable-steps/messages/receive-messages.ts');
const RETURN = jobs('features/durable-steps/messages/unread-at-return.ts');
const PASS_ON = jobs('features/durable-steps/messages/pass-messages-on.ts');
const RESTART = jobs('life-cycle/restart.ts');

const quiet = [tests('libs/jobs', 'snooze.spec')];

export const MESSAGE_MUTANTS = [
  mutant({
    id: 'p33-resent-message-added',
    title: 'only a message that creates its job has its idempotency key remembered',
    quietBecause: 'no message is sent again',
    edits: [
      edit(
        jobs('features/durable-steps/messages/message-keys.ts'),
        "if (key === '') return;",
        "if (key === '' || !created) return;",
      ),
    ],
    dies: [DURABLE_STEPS],
    quiet,
  }),
  mutant({
    id: 'p33-late-message-lost',
    title: 'a consumer succeeds although a message has come since its last receive',
    quietBecause: 'no message arrives while its consumer ends',
    edits: [edit(RETURN, 'journal?.mailbox !== undefined &&', 'false &&')],
    dies: [DURABLE_STEPS],
    quiet,
  }),
  mutant({
    id: 'p33-return-restarts',
    title: 'a job that returns with an unread message runs again from the top',
    quietBecause: 'no message comes twice',
    edits: [edit(RETURN, 'if (!predatesFinalReturns(state, job)) return false;', '')],
    dies: [FUZZER],
    quiet,
  }),
  mutant({
    id: 'p33-old-log-replays-new-returns',
    title: 'a log of feature level 14 is replayed with the later rule for unread messages',
    quietBecause: 'no old log is replayed',
    edits: [edit(PASS_ON, 'featureLevel < FINAL_RETURNS_LEVEL || ', '')],
    dies: [testsNamed('libs/jobs', 'levels-14-15', 'recorded-log.spec')],
    quiet,
  }),
  mutant({
    id: 'p33-raise-forgets-old-jobs',
    title: 'the raise from feature level 14 gives the jobs that exist the later rule for unread messages',
    quietBecause: 'no old log is replayed',
    edits: [edit(jobs('features/feature-levels/set-feature-level.ts'), 'state.lastSlotOfLevel14 = entry.slot;', ';')],
    dies: [testsNamed('libs/jobs', 'levels-13-14', 'recorded-log.spec')],
    quiet,
  }),
  mutant({
    id: 'p33-passed-message-lost',
    title: 'the first message that a job passes on is dropped',
    quietBecause: 'consumers return only with an empty mailbox',
    edits: [edit(PASS_ON, '[...passed, ...own]', '[...passed.slice(1), ...own]')],
    dies: [FUZZER],
    quiet,
  }),
  mutant({
    id: 'p33-passed-message-kept',
    title: 'a job keeps the messages that it passes on, so its retry receives them again',
    quietBecause: 'consumers return only with an empty mailbox',
    edits: [edit(PASS_ON, 'withMailbox(journal, kept)', 'journal')],
    dies: [FUZZER],
    quiet,
  }),
  mutant({
    id: 'p33-idle-consumer-keeps-message',
    title: 'a declared consumer that has received nothing passes nothing on',
    quietBecause: 'no message arrives while an idle consumer ends',
    edits: [edit(PASS_ON, ' || !wasPassedOn', '')],
    dies: [FUZZER],
    quiet,
  }),
  mutant({
    id: 'p33-endless-consumers',
    title: 'declared consumers pass a message on for ever',
    quietBecause: 'consumers receive every topic that is sent to them',
    edits: [edit(PASS_ON, ' || !wasPassedOn', ' || true')],
    dies: [FUZZER],
    quiet,
  }),
  mutant({
    id: 'p33-order-passes-message-on',
    title: 'an unread message starts a second job for a reserved key',
    quietBecause: 'no message comes twice',
    edits: [edit(PASS_ON, 'reservedFor(state, job.terms) !== undefined', 'false')],
    dies: [FUZZER],
    quiet,
  }),
  mutant({
    id: 'p33-restart-frees-key',
    title: 'a job that has restarted no longer keeps the pending job of its key waiting',
    quietBecause: 'no key has two jobs',
    edits: [
      edit(
        jobs('model/tables/jobs/unique-keys.ts'),
        'return started !== undefined && started.handle !== job.handle;',
        'return started !== undefined && started.handle !== job.handle && !started.journal?.restarts;',
      ),
    ],
    dies: [DURABLE_STEPS],
    quiet,
  }),
  mutant({
    id: 'p33-restart-empties-mailbox',
    title: 'a restart drops the unread messages',
    quietBecause: 'the mailbox is empty at each restart',
    edits: [edit(RESTART, 'entries: [],', 'entries: [], mailbox: undefined,')],
    dies: [FUZZER, DURABLE_STEPS],
    quiet,
  }),
  mutant({
    id: 'p33-newest-message-first',
    title: 'a receive takes the newest messages',
    quietBecause: 'the handler keeps up with its senders',
    edits: [edit(RECEIVE, '.slice(0, max)', '.slice(-max)')],
    dies: [FUZZER, DURABLE_STEPS],
    quiet,
  }),
  mutant({
    id: 'p33-repeated-receive-takes-more',
    title: 'a receive that is written again replaces its messages with the next ones',
    quietBecause: 'no write is repeated',
    edits: [edit(RECEIVE, "if (stored !== undefined && stored.state !== 'waiting') return WRITE_ACCEPTED;", '')],
    dies: [FUZZER, DURABLE_STEPS],
    quiet,
  }),
];
