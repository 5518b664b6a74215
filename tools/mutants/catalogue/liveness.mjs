// Deliberate bugs that stop the cluster from making progress (pitfalls P17 to P20 in docs/internals/mutants.md).
import { consensus, CORE_TESTS_FIRST, edit, mutant } from '../mutant.mjs';

export const LIVENESS_MUTANTS = [
  mutant({
    id: 'p17-unwell-leader-stays',
    title: 'a leader whose disk hangs stays leader',
    quietBecause: 'no disk hangs',
    edits: [
      edit(
        consensus('paxos-replica.ts'),
        "if (!this.components.fitness.fitEnough && this.role.kind !== 'follower') {",
        "if (!this.components.fitness.fitEnough && this.role.kind === 'candidate') {",
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p17-unwell-node-stands',
    title: 'a node whose disk hangs runs for election',
    quietBecause: 'no disk hangs',
    edits: [
      edit(
        consensus('election.ts'),
        'if (!mayStand || ownBallot !== undefined || this.happyNow) return false;',
        'if (ownBallot !== undefined || this.happyNow) return false;',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p18-deposes-a-happy-leader',
    title: 'a node that cannot reach the leader takes over, although other nodes report a working leader',
    quietBecause: 'every node reaches the leader',
    edits: [
      edit(consensus('election.ts'), 'for (const reply of this.replies.values()) if (reply.happy) return false;', ''),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p18-gives-way-to-the-equally-slow',
    title: 'a slow leader gives way to a member that is just as slow',
    quietBecause: 'no member is slow',
    edits: [
      edit(
        consensus('fitness.ts'),
        'return isHealthier && (!isSlow || TOLERATED_LAGS * lagMs < this.lagMs);',
        'return isHealthier;',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p18-happy-by-hearsay',
    title: 'a follower considers its leader alive if any other follower of that leader does',
    quietBecause: 'every node reaches the leader; only followers that lose it keep reassuring each other forever',
    edits: [
      edit(
        consensus('election.ts'),
        'this.happyNow = leader !== undefined && reply !== undefined && this.isHappyLeader(leader, reply);',
        'this.happyNow = reply !== undefined ? this.isHappyLeader(leader, reply) : [...this.replies.values()].some((other) => other.happy && equalBallots(other.leader, this.followedBallot));',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p18-stands-without-a-quorum',
    title: 'a node runs for election although it reaches less than a quorum',
    quietBecause: 'all nodes reach each other',
    edits: [
      edit(
        consensus('election.ts'),
        'return this.replies.size + 1 >= quorum;',
        'return this.replies.size + 1 >= Math.min(quorum, 2);',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p19-fetch-never-asked-again',
    title: 'a fetch whose response is lost is never retried',
    quietBecause: 'no response is lost',
    edits: [
      edit(
        consensus('catchup.ts'),
        'if (this.fetch !== undefined && nowMs - this.fetch.sentAtMs >= options.resendAfterMs) {',
        'if (this.fetch !== undefined && nowMs < this.fetch.sentAtMs) {',
      ),
    ],
  }),
  mutant({
    id: 'p19-one-chunk-a-lag',
    title: 'a lagging replica fetches one chunk, and waits for the lag timeout again before the next',
    quietBecause: 'no replica lags by more than one chunk',
    edits: [edit(consensus('catchup.ts'), 'if (progressed) return this.start(from);', 'if (progressed) return;')],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p19-always-the-same-peer',
    title: 'an unanswered fetch is always retried at the same peer',
    quietBecause: 'every peer answers',
    edits: [edit(consensus('catchup.ts'), 'return able[this.nextPeer % Math.max(1, able.length)];', 'return able[0];')],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p20-prepare-sent-once',
    title: 'an unanswered Prepare is not resent, and the candidate waits forever',
    quietBecause: 'no message is lost',
    edits: [
      edit(
        consensus('paxos-replica.ts'),
        'if (this.env.nowMs - phase1.lastProgressMs < patienceMs) return phase1.onTick();',
        'if (this.env.nowMs - phase1.lastProgressMs < patienceMs * 1e9) return;',
      ),
    ],
  }),
  mutant({
    id: 'p20-accept-sent-once',
    title: 'an unanswered Accept is not resent',
    quietBecause: 'no message is lost',
    edits: [
      edit(
        consensus('leader/phase2.ts'),
        'if (entries.length === 0) return;\n    counters.resends += 1;\n    this.sendAccept(follower, entries);',
        'if (entries.length === 0) return;\n    counters.resends += 1;',
      ),
    ],
  }),
  mutant({
    id: 'p20-confirm-sent-once',
    title: 'an unanswered confirmation request is not resent, so all later reads hang',
    quietBecause: 'no message is lost',
    edits: [
      edit(
        consensus('leader/reads.ts'),
        'this.env.counters.resends += 1;\n    this.ask(this.round);',
        'this.env.counters.resends += 1;',
      ),
    ],
  }),
  mutant({
    id: 'p20-stalled-for-ever',
    title: 'a follower that stopped answering once is never streamed to again',
    quietBecause: 'every follower answers',
    edits: [
      edit(
        consensus('leader/follower-progress.ts'),
        'this.stalled = false;\n    this.nextSlot = nextSlot;',
        'this.nextSlot = nextSlot;',
      ),
    ],
  }),
  mutant({
    id: 'p20-gone-peers-stay-gone',
    title: 'elections permanently ignore any peer whose connection has ever broken',
    quietBecause: 'no connection breaks',
    edits: [
      edit(
        consensus('election.ts'),
        'this.disconnected.delete(from);\n    this.replies.set(from, reply);',
        'if (!this.disconnected.has(from)) this.replies.set(from, reply);',
      ),
      edit(consensus('election.ts'), 'this.replies.clear();\n    this.disconnected.clear();', 'this.replies.clear();'),
    ],
  }),
  mutant({
    id: 'p20-transfer-never-ends',
    title: 'a leader whose successor does not take over refuses proposals forever',
    quietBecause: 'every leadership transfer succeeds',
    edits: [
      edit(
        consensus('leader/transfer.ts'),
        "this.env.counters.transfersTimedOut += 1;\n    this.end('timedOut');",
        'this.env.counters.transfersTimedOut += 1;',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p20-trimmed-slots-not-acknowledged',
    title: 'an acceptor does not acknowledge trimmed slots, so a leader that needs its vote for them waits forever',
    quietBecause: 'no leader proposes a slot again after others have trimmed it',
    edits: [edit(consensus('acceptor.ts'), 'slots.push(slot);', 'if (slot > this.trimmed) slots.push(slot);')],
  }),
];
