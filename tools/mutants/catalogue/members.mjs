// P11: changes of who is in the group.
import { consensus, edit, mutant } from '../mutant.mjs';
import { FAULT_FREE_SIMULATOR, SIMULATOR, tests, testsNamed } from '../places.mjs';

const TESTS = tests('libs/consensus', 'members.spec', 'members.properties.spec');
/** No member comes or goes where nothing is injected: the test of growing and shrinking does it without faults. */
const MEMBERS = {
  dies: [SIMULATOR, TESTS],
  quiet: [FAULT_FREE_SIMULATOR, testsNamed('libs/consensus', 'members grow from one to five', 'members.spec')],
};
/** What takes several coincidences, which a test arranges. */
const COINCIDENCES = { ...MEMBERS, dies: [TESTS, SIMULATOR] };
const MEMBERSHIP_SYNC = consensus('membership-sync.ts');
const MEMBERSHIP = consensus('membership.ts');
const PHASE1 = consensus('leader/phase1.ts');
const PHASE2 = consensus('leader/phase2.ts');
const REPLICA = consensus('paxos-replica.ts');
const NOTHING_ABOVE =
  "assert(!this.isEnding, 'I8 nothing is proposed above members that are not chosen', () => `slot ${slot}`);";

export const MEMBER_MUTANTS = [
  mutant({
    id: 'p11-new-members-promise-nothing',
    title: 'a leader goes on with new members before they have promised: what one of them had accepted is lost',
    quietBecause: 'none of them was with another leader before',
    ...MEMBERS,
    edits: [
      edit(
        REPLICA,
        'leading.renewal = new Phase1(this.env, this.acceptor, phase2.ballot);\n      return leading.renewal.start();',
        'return phase2.begin([]);',
      ),
    ],
  }),
  mutant({
    id: 'p11-former-members-let-go-at-once',
    title: 'who has left ends before the present members know for good that they are it',
    quietBecause: 'no member forgets in a crash',
    ...MEMBERS,
    edits: [
      edit(
        MEMBERSHIP_SYNC,
        'return members.filter((member) => versionOf(member) >= version).length >= phase1Quorum;',
        'return members.filter((member) => versionOf(member) >= version).length >= 0;',
      ),
    ],
  }),
  mutant({
    id: 'p11-goes-on-above-a-change',
    title:
      'a leader goes on proposing while other members are not chosen yet: votes that are open are counted by the wrong ones',
    quietBecause: 'nothing is proposed in those milliseconds, or all members vote for it',
    ...MEMBERS,
    edits: [
      edit(PHASE2, 'if (this.isEnding || this.ownFlushes.length >=', 'if (this.hasEnded || this.ownFlushes.length >='),
      edit(PHASE2, NOTHING_ABOVE, ''),
      edit(PHASE2, "this.isEnding = entry.kind === 'members';", "this.isEnding ||= entry.kind === 'members';"),
    ],
  }),
  mutant({
    id: 'p11-recovers-above-a-change',
    title:
      'a new leader takes what was accepted above a set of members for its own to propose, as if those before were still the members',
    quietBecause: 'no leader dies while it changes the members',
    ...COINCIDENCES,
    edits: [
      edit(PHASE1, "if (best.get(slot)?.accepted.entry.kind === 'members') lastSlot = slot;", ''),
      edit(PHASE2, NOTHING_ABOVE, ''),
      edit(PHASE2, "this.isEnding = entry.kind === 'members';", "this.isEnding ||= entry.kind === 'members';"),
    ],
  }),
  mutant({
    id: 'p11-votes-without-a-state',
    title: 'who joins a restored group gets its vote before it has anything of what the group began with',
    quietBecause: 'a group that began with nothing has all of it in the log',
    ...MEMBERS,
    dies: [tests('libs/consensus', 'learners.spec')],
    edits: [
      edit(
        consensus('status.ts'),
        'Math.max(trimmedThroughSlot, chosenThroughSlot - maxLagSlots)',
        'chosenThroughSlot - maxLagSlots',
      ),
    ],
  }),
  mutant({
    id: 'p11-hearsay-is-in-force',
    title: 'a member counts by a set that it has only heard of, before its log has reached it',
    quietBecause: 'everybody has the log by then',
    ...MEMBERS,
    edits: [
      edit(
        MEMBERSHIP,
        'if (set.version <= this.latest.version) return false;\n    this.latest = set;',
        'if (set.version <= this.latest.version) return false;\n    this.inForce = set;\n    this.latest = set;',
      ),
    ],
  }),
  mutant({
    id: 'p11-known-before-flush',
    title: 'a member says that it knows who the members are before that is on its disk',
    quietBecause: 'no process dies in that moment',
    ...MEMBERS,
    edits: [
      edit(
        MEMBERSHIP_SYNC,
        'if (this.writing !== undefined && this.writing.token <= this.env.outbox.durableToken) {',
        'if (this.writing !== undefined) {',
      ),
    ],
  }),
  mutant({
    id: 'p11-snapshot-without-members',
    title: 'who installs a snapshot goes on with the members that it knew before',
    quietBecause: 'nothing is installed',
    ...MEMBERS,
    edits: [edit(REPLICA, 'if (input.members !== undefined) this.env.membership.install(input.members);', '')],
  }),
  mutant({
    id: 'p11-promise-of-a-former-member',
    title: 'a candidate counts the promises of those who were members when it began to stand',
    quietBecause: 'nobody stands with a log that lacks a change of members',
    ...COINCIDENCES,
    edits: [
      edit(
        PHASE1,
        'filter(([peer]) => membership.isVoter(peer) && this.isComplete(peer))',
        'filter(([peer]) => this.isComplete(peer))',
      ),
    ],
  }),
  mutant({
    id: 'p11-former-members-confirm-reads',
    title: 'reads that were asked before a change of members are confirmed by those before it',
    quietBecause: 'no leader is deposed meanwhile',
    ...COINCIDENCES,
    edits: [edit(REPLICA, 'reads.restart();\n      leading.renewal', 'leading.renewal')],
  }),
  mutant({
    id: 'p11-votes-for-its-predecessor',
    title: 'who joins under the name of a member that is gone takes itself for that one while it reads the log',
    quietBecause: 'it is a learner again before anybody asks for its vote',
    ...COINCIDENCES,
    edits: [edit(MEMBERSHIP, 'this.indexes.has(this.self) && !this.hasPredecessor;', 'this.indexes.has(this.self);')],
  }),
  mutant({
    id: 'p11-successor-is-counted',
    title: 'a leader that lags counts the vote of a node that joined under the name of a member that is gone',
    quietBecause: 'no leader lags',
    ...COINCIDENCES,
    edits: [edit(consensus('admission.ts'), 'if (!VOTES.has(body.type) && membership', 'if (membership')],
  }),
  mutant({
    id: 'p11-successor-ends',
    title: 'who joined under the name of a member that is gone ends when one that was away takes it for a stranger',
    quietBecause: 'nobody is away',
    ...MEMBERS,
    edits: [
      edit(
        REPLICA,
        'if (this.env.membership.names(this.env.nodeId, storageId)) return this.components.membershipSync.sendMembers(from);',
        '',
      ),
    ],
  }),
];
