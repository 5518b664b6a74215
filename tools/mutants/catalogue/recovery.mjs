// Deliberate bugs in Paxos phase 1, in counting votes, and in how a follower learns chosen values (pitfalls P4 to P6).
import { consensus, CORE_TESTS_FIRST, edit, mutant } from '../mutant.mjs';

export const RECOVERY_MUTANTS = [
  mutant({
    id: 'p4-part-of-a-promise',
    title: 'a promise in several chunks counts as soon as one chunk has arrived',
    quietBecause: 'a promise has one chunk, unless many slots were open when the leader died',
    edits: [
      edit(
        consensus('leader/phase1.ts'),
        'return report !== undefined && report.chunks.size === report.chunkCount;',
        'return report !== undefined && report.chunks.size > 0;',
      ),
    ],
  }),
  mutant({
    id: 'p4-fills-below-chosen',
    title: 'a candidate recovers from its own highest chosen slot instead of the highest in its quorum',
    quietBecause: 'without message loss all members know nearly the same chosen slots',
    edits: [
      edit(
        consensus('leader/phase1.ts'),
        'for (const report of counted) chosenThroughSlot = Math.max(chosenThroughSlot, report.chosenThroughSlot);',
        '',
      ),
    ],
  }),
  mutant({
    id: 'p4-most-reported-wins',
    title: 'the value that more acceptors report wins over the value with the highest ballot',
    quietBecause: 'a slot has two values only if two leaders each reached just some acceptors',
    edits: [
      edit(
        consensus('leader/phase1.ts'),
        'if (order > 0) return { accepted, reporters: 1 };',
        'if (order > 0) return known.reporters > 1 ? known : { accepted, reporters: 1 };',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p4-first-reported-wins',
    title: 'the value that is reported first wins, whatever its ballot',
    quietBecause: 'a slot has two values only if two leaders each reached just some acceptors',
    edits: [
      edit(
        consensus('leader/phase1.ts'),
        'if (order > 0) return { accepted, reporters: 1 };',
        'if (order > 0) return known;',
      ),
    ],
  }),
  mutant({
    id: 'p4-recovery-ends-at-a-hole',
    title: 'values accepted above a hole in the log are not recovered',
    quietBecause: 'holes come from accepts that were lost as the leader died',
    edits: [
      edit(
        consensus('leader/phase1.ts'),
        'if (found === undefined) counters.holesFilled += 1;',
        'if (found === undefined) break;',
      ),
    ],
  }),
  mutant({
    id: 'p4-own-log-not-asked',
    title: 'a candidate recovers from its peers’ promises and ignores its own log',
    quietBecause: 'without message loss the peers hold the same entries',
    edits: [
      edit(
        consensus('leader/phase1.ts'),
        'chunks: new Map([[0, acceptor.log.entriesFrom(acceptor.knownChosenSlot + 1)]]),',
        'chunks: new Map([[0, []]]),',
      ),
    ],
  }),
  mutant({
    id: 'p5-votes-of-any-ballot',
    title: 'a leader counts votes that were given to an earlier ballot of its own',
    quietBecause: 'a node has to lose leadership and win it again while a vote for its old ballot is in flight',
    edits: [edit(consensus('paxos-replica.ts'), 'if (!this.leads(body.ballot)) return;\n', '')],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p5-promises-of-any-ballot',
    title: 'a candidate counts promises that were given to an earlier ballot of its own',
    quietBecause: 'a node has to run for election twice while a promise for its old ballot is in flight',
    edits: [
      edit(
        consensus('leader/phase1.ts'),
        'if (!equalBallots(body.ballot, this.ballot) || this.isComplete(from)) return;',
        'if (this.isComplete(from)) return;',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p5-accepts-below-promise',
    title: 'an acceptor accepts a ballot below its promise if the slot is empty',
    quietBecause: 'an old leader’s Accept has to arrive after the promise to a new leader',
    edits: [
      edit(
        consensus('acceptor.ts'),
        'if (order < 0) {\n      this.env.counters.acceptRefusals += 1;',
        'if (order < 0 && entries.some(({ slot }) => this.log.get(slot) !== undefined)) {\n      this.env.counters.acceptRefusals += 1;',
      ),
      edit(
        consensus('acceptor.ts'),
        "assert(equalBallots(ballot, this.promisedBallot), 'I2 accepted ballot <= promised',",
        "assert(compareBallots(ballot, this.promisedBallot) <= 0, 'I2 accepted ballot <= promised',",
      ),
      edit(
        consensus('paxos-replica.ts'),
        'if (!this.acceptor.onAccept(from, body)) return;\n',
        'if (!this.acceptor.onAccept(from, body)) return;\n    if (compareBallots(body.ballot, this.acceptor.promised) < 0) return;\n',
      ),
    ],
  }),
  mutant({
    id: 'p6-own-value-is-the-chosen-one',
    title: 'a follower that learns that a slot is chosen applies its own value for that slot, whatever its ballot',
    quietBecause: 'without a leader change no follower holds an old value',
    edits: [
      edit(
        consensus('acceptor.ts'),
        'if (held === undefined || !equalBallots(held.ballot, ballot)) return false;',
        'if (held === undefined) return false;',
      ),
    ],
  }),
  mutant({
    id: 'p6-fetched-value-ignored',
    title: 'a fetched entry is not written if the slot already holds a value',
    quietBecause: 'without a leader change the two values are the same',
    edits: [
      edit(
        consensus('acceptor.ts'),
        'if (held === undefined || !equalEntries(held.entry, entry)) {',
        'if (held === undefined) {',
      ),
    ],
  }),
  mutant({
    id: 'p4-those-ahead-counted',
    title:
      'a candidate that cannot catch up with acceptors ahead of it still counts their promises, which omit chosen slots',
    quietBecause: 'no node lacks slots that all others have trimmed',
    edits: [
      edit(
        consensus('leader/phase1.ts'),
        'const level = this.countedReports().filter((report) => report.chosenThroughSlot <= chosenThroughSlot);',
        'const level = this.countedReports();',
      ),
    ],
  }),
  mutant({
    id: 'p4-chunks-of-two-promises',
    title: 'chunks from two differently split promises of one acceptor are combined',
    quietBecause: 'promises have one chunk, and are sent once',
    edits: [
      edit(
        consensus('leader/phase1.ts'),
        'if (report?.chosenThroughSlot !== chosenThroughSlot || report.chunkCount !== chunkCount) {',
        'if (report === undefined) {',
      ),
    ],
  }),
  mutant({
    id: 'p5-learner-votes',
    title: 'a learner’s acknowledgement counts as a vote',
    quietBecause: 'the voters acknowledge the same entries',
    edits: [
      edit(
        consensus('leader/phase2.ts'),
        'open.answered |= bit;\n    if (index === undefined) return;',
        'open.answered |= bit;',
      ),
    ],
  }),
];
