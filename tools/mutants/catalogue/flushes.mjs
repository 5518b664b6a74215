// Deliberate bugs (mutants) in which a node acts as if data were on disk when it is not. They belong to the bug
// categories P1, P2, P3, P12, P13 and P16 in docs/internals/mutants.md.
import { consensus, edit, mutant } from '../mutant.mjs';
import { SIMULATOR, tests } from '../places.mjs';

const DISK = 'libs/testkit/src/simulated-disk.ts';

export const FLUSH_MUTANTS = [
  mutant({
    id: 'p1-accepted-before-flush',
    title: 'an acceptor sends Accepted while its flush is still in progress',
    quietBecause: 'the flush completes a moment later, unless the process dies first',
    edits: [
      edit(
        consensus('acceptor.ts'),
        "if (slots.length > 0) this.env.outbox.sendAfterFlush(from, { type: 'accepted', ballot, slots });",
        "if (slots.length > 0) this.env.outbox.send(from, { type: 'accepted', ballot, slots });",
      ),
    ],
  }),
  mutant({
    id: 'p1-promised-before-flush',
    title: 'an acceptor sends Promised while its flush is still in progress',
    quietBecause: 'the flush completes a moment later, unless the process dies first',
    edits: [
      edit(
        consensus('acceptor.ts'),
        "this.env.outbox.sendAfterFlush(from, { type: 'promised',",
        "this.env.outbox.send(from, { type: 'promised',",
      ),
    ],
  }),
  mutant({
    id: 'p1-leader-votes-before-flush',
    title: 'the leader counts its own vote before its own flush completes',
    quietBecause: 'the follower’s vote nearly always arrives after that flush',
    edits: [
      edit(
        consensus('leader/phase2.ts'),
        'if (flush === undefined || flush.token > this.env.outbox.durableToken) return;',
        'if (flush === undefined) return;',
      ),
    ],
  }),
  mutant({
    id: 'p1-token-of-the-step-before',
    title: 'a reply waits for the writes of earlier steps and not for those of its own',
    quietBecause: 'under load an earlier flush is in progress anyway, and delays the reply',
    edits: [
      edit(
        consensus('outbox.ts'),
        'return this.writes.length > 0 ? this.issuedToken + 1 : this.issuedToken;',
        'return this.issuedToken;',
      ),
    ],
  }),
  mutant({
    id: 'p1-applies-before-flush',
    title: 'a chosen slot is applied and answered before it is flushed locally',
    quietBecause: 'a quorum has the slot, and only a checkpoint could get ahead of the local log',
    edits: [edit(consensus('acceptor.ts'), 'if (held.token > outbox.durableToken) break;', '')],
  }),
  mutant({
    id: 'p2-prepare-before-flush',
    title: 'a candidate sends Prepare before its own promise is flushed',
    quietBecause: 'the ballot is reused only if the process dies during that flush and runs for election again',
    edits: [
      edit(
        consensus('leader/phase1.ts'),
        "this.env.outbox.sendAfterFlush(peer, { type: 'prepare',",
        "this.env.outbox.send(peer, { type: 'prepare',",
      ),
    ],
  }),
  mutant({
    id: 'p2-own-ballot-again',
    title: 'after a restart a node runs for election with the ballot that it used before',
    quietBecause: 'a leader or candidate has to restart, and run for election before any other node does',
    edits: [
      edit(
        consensus('election.ts'),
        'this.highestRound = promised.round;',
        'this.highestRound = promised.nodeId === env.nodeId ? promised.round - 1 : promised.round;',
      ),
      edit(
        consensus('paxos-replica.ts'),
        'this.acceptor.promise(ballot);\n    this.askForPromises',
        'if (compareBallots(ballot, this.acceptor.promised) !== 0) this.acceptor.promise(ballot);\n    this.askForPromises',
      ),
    ],
  }),
  mutant({
    id: 'p2-promise-by-accept-not-written',
    title: 'an Accept with a higher ballot raises the promise only in memory',
    quietBecause: 'without message loss every Accept follows a Prepare, whose promise is written',
    edits: [
      edit(
        consensus('acceptor.ts'),
        'if (order > 0) this.promise(ballot);\n    const slots',
        'if (order > 0) this.promisedBallot = ballot;\n    const slots',
      ),
    ],
  }),
  mutant({
    id: 'p3-replay-stops-at-a-gap',
    title: 'at startup the log is read only up to its first gap',
    quietBecause: 'without message loss a log has no gaps, and without restarts it is not read',
    edits: [
      edit(
        consensus('acceptor.ts'),
        'if (slot > this.knownChosenSlot) this.log.put(slot, ballot, entry, entrySizeBytes(entry), 0);',
        'if (slot > this.knownChosenSlot && (slot === this.knownChosenSlot + 1 || this.log.get(slot - 1) !== undefined)) this.log.put(slot, ballot, entry, entrySizeBytes(entry), 0);',
      ),
    ],
  }),
  mutant({
    id: 'p3-older-ballots-forgotten',
    title: 'at startup only entries accepted at the promised ballot are read',
    quietBecause: 'without restarts the log is not read, and usually the last ballot wrote all of it',
    edits: [
      edit(
        consensus('acceptor.ts'),
        'if (slot > this.knownChosenSlot) this.log.put(slot, ballot, entry, entrySizeBytes(entry), 0);',
        'if (slot > this.knownChosenSlot && equalBallots(ballot, this.promisedBallot)) this.log.put(slot, ballot, entry, entrySizeBytes(entry), 0);',
      ),
    ],
  }),
  mutant({
    id: 'p12-batch-in-two-writes',
    title: 'the writes of one step are split into two commits, and the first commit releases the replies',
    quietBecause: 'the second commit follows at once, unless the process dies in between',
    edits: [
      edit(
        consensus('outbox.ts'),
        "this.effects.push({ type: 'persist', token: this.issuedToken, writes: this.writes });",
        `if (this.writes.length > 1) {
          this.effects.push({ type: 'persist', token: this.issuedToken, writes: this.writes.slice(0, 1) });
          this.issuedToken += 1;
          this.writes = this.writes.slice(1);
        }
        this.effects.push({ type: 'persist', token: this.issuedToken, writes: this.writes });`,
      ),
    ],
  }),
  mutant({
    id: 'p3-old-copy-votes',
    title: 'a member votes before its peers have confirmed that its disk is not an old copy',
    quietBecause: 'no disk is rolled back',
    edits: [
      edit(consensus('disk-check.ts'), 'if (this.hasPassed) return true;', 'if (this.flushes >= 0) return true;'),
    ],
    dies: [tests('libs/consensus', 'disk-check.spec')],
  }),
  mutant({
    id: 'p12-later-flush-vouches',
    title: 'a completed flush also counts for earlier flushes, which may still be in progress',
    quietBecause: 'most disks complete flushes in order',
    edits: [
      edit(
        consensus('outbox.ts'),
        'while (this.doneOutOfOrder.delete(this.durableThroughToken + 1)) this.durableThroughToken += 1;',
        'this.doneOutOfOrder.delete(token);\n    this.durableThroughToken = token;',
      ),
    ],
    dies: [tests('libs/consensus', 'outbox.spec', 'pitfalls.spec')],
  }),
  mutant({
    id: 'p13-disk-answers-first',
    title: 'the simulated disk acknowledges a batch when it is queued, before it is durable',
    quietBecause: 'a queued batch becomes durable unless there is a crash',
    edits: [
      edit(
        DISK,
        'this.queue.push({ writes, done });',
        'this.queue.push({ writes, done: () => undefined });\n    done(true);',
      ),
    ],
    dies: [SIMULATOR, tests('libs/testkit')],
  }),
  mutant({
    id: 'p13-disk-keeps-all',
    title: 'a crash of the simulated disk keeps queued writes, so no run loses data and simulations prove nothing',
    quietBecause: 'nothing crashes',
    edits: [
      edit(
        DISK,
        'this.queue = [];\n    this.busy = false;',
        'for (const { writes } of this.queue) this.modules.store(writes);\n    this.queue = [];\n    this.busy = false;',
      ),
    ],
    dies: [tests('libs/testkit')],
  }),
  mutant({
    id: 'p16-failed-flush-ignored',
    title: 'a replica treats a failed flush as successful',
    quietBecause: 'no flush fails',
    edits: [
      edit(
        consensus('paxos-replica.ts'),
        "if (input.type === 'storageDone' && !input.ok) {",
        "if (input.type === 'storageDone' && !input.ok && this.stopped) {",
      ),
    ],
  }),
];
