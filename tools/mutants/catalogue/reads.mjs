// Deliberate bugs that make reads return stale data (pitfall P7).
import { consensus, CORE_TESTS_FIRST, edit, mutant } from '../mutant.mjs';

const READS = consensus('leader/reads.ts');

export const READ_MUTANTS = [
  mutant({
    id: 'p7-confirmed-by-a-minority',
    title: 'a read is confirmed by one member fewer than a quorum',
    quietBecause: 'a single leader is up to date without asking other members',
    edits: [
      edit(
        READS,
        'if (round.voters < this.env.membership.phase2Quorum) return;',
        'if (round.voters < this.env.membership.phase2Quorum - 1) return;',
      ),
    ],
  }),
  mutant({
    id: 'p7-joins-the-round-under-way',
    title: 'a read joins a confirmation round that started before the read arrived',
    quietBecause: 'with a single leader, an old confirmation is as good as a new one',
    edits: [
      edit(
        READS,
        'this.waiting.push(readId);',
        'if (this.round === undefined) this.waiting.push(readId);\n    else this.round = Object.assign(this.round, { readIds: [...this.round.readIds, readId] });',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p7-confirmation-of-any-round',
    title: 'a confirmation counts for the current round, whichever round it answers',
    quietBecause: 'with a single leader, an old confirmation is as good as a new one',
    edits: [edit(READS, 'this.round?.number === confirmRound', 'this.round !== undefined')],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p7-confirmed-below-promise',
    title: 'an acceptor confirms a leader though it has promised a higher ballot',
    quietBecause: 'a deposed leader learns of its successor before it requests a confirmation',
    edits: [
      edit(
        consensus('paxos-replica.ts'),
        "if (compareBallots(ballot, this.acceptor.promised) < 0) return this.acceptor.refuse(from, ballot);\n    this.outbox.send(from, { type: 'confirmed',",
        "this.outbox.send(from, { type: 'confirmed',",
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p7-promise-above-the-ballot',
    title: 'a follower that requests a read counts as confirming the leader, although it has promised a higher ballot',
    quietBecause: 'with a single leader, no node has promised a higher ballot',
    edits: [
      edit(
        consensus('paxos-replica.ts'),
        'return this.leading !== undefined && compareBallots(ballot, this.leading.phase2.ballot) <= 0;',
        'return this.leading !== undefined && ballot.round > 0;',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p7-new-leader-answers-at-once',
    title: 'a new leader confirms reads before all its recovered slots are chosen',
    quietBecause: 'without a leader change nothing has to be recovered',
    edits: [
      edit(
        consensus('paxos-replica.ts'),
        'const complete = leading.renewal === undefined && acceptor.chosenThroughSlot >= phase2.recoveredThroughSlot;',
        'const complete = true;',
      ),
    ],
  }),
  mutant({
    id: 'p7-read-at-applied',
    title: 'a confirmed read is answered without waiting until its read index is applied',
    quietBecause:
      'acknowledged writes are already applied, except on a new leader that is still applying recovered slots',
    edits: [
      edit(
        READS,
        'if (oldest === undefined || oldest.readIndex > appliedSlot) return;',
        'if (oldest === undefined) return;',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
];
