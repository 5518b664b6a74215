// Mutants (deliberate bugs) for pitfall P10: races between snapshots, log trimming and elections.
import { consensus, CORE_TESTS_FIRST, edit, mutant } from '../mutant.mjs';

const ACCEPTOR = consensus('acceptor.ts');
const ORDER_OF_TRIM = "assert(ordered, 'I7 trim <= flushed image <= applied',";

export const SNAPSHOT_MUTANTS = [
  mutant({
    id: 'p10-trims-what-no-image-holds',
    title: 'the log is trimmed through the applied slot instead of the durable checkpoint’s slot',
    quietBecause: 'the checkpoint is written a moment later, unless the process dies first',
    edits: [
      edit(
        ACCEPTOR,
        'const through = Math.min(throughSlot, this.checkpoint);',
        'const through = Math.min(throughSlot, this.applied);',
      ),
      edit(ACCEPTOR, ORDER_OF_TRIM, "assert(ordered || slot <= this.applied, 'I7 trim <= flushed image <= applied',"),
    ],
  }),
  mutant({
    id: 'p10-old-values-below-a-snapshot',
    title: 'installing a snapshot does not trim the log, so values accepted below it are still served as chosen',
    quietBecause: 'no snapshot is installed, and the accepted values are usually the chosen ones',
    edits: [
      edit(
        ACCEPTOR,
        'this.log.restartAbove(slot);',
        'this.log.restartAbove(slot);\n      if (slot > this.trimmed) return;',
      ),
    ],
  }),
  mutant({
    id: 'p10-install-forgets-what-is-above',
    title: 'installing a snapshot drops the entries accepted above it',
    quietBecause: 'no snapshot is installed, and other members hold those entries',
    edits: [edit(consensus('log.ts'), 'if (old > slot) continue;', '')],
  }),
  mutant({
    id: 'p10-install-while-leading',
    title: 'a candidate becomes leader while its snapshot is being installed',
    quietBecause: 'no snapshot is installed',
    edits: [
      edit(
        consensus('paxos-replica.ts'),
        'if (this.acceptor.installingSlot !== undefined) return;\n    if (!this.env.membership.selfVotes)',
        'if (!this.env.membership.selfVotes)',
      ),
      edit(
        consensus('self-report.ts'),
        'return catchup.needsSnapshot || acceptor.installingSlot !== undefined;',
        'return catchup.needsSnapshot;',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p10-applies-while-installing',
    title: 'a replica keeps applying entries while a snapshot replaces its state',
    quietBecause: 'no snapshot is installed',
    edits: [
      edit(ACCEPTOR, 'if (this.installing !== undefined) return;\n    while (this.applied', 'while (this.applied'),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p10-overtaken-snapshot-installed',
    title: 'a snapshot is installed though the log has overtaken it meanwhile',
    quietBecause: 'no snapshot is installed',
    edits: [
      edit(
        consensus('snapshot-fetch.ts'),
        'const reachesLog = slot > acceptor.chosenThroughSlot && slot >= acceptor.trimmedThroughSlot;',
        'const reachesLog = slot >= acceptor.trimmedThroughSlot;',
      ),
      edit(
        ACCEPTOR,
        'const fits = slot > this.chosenThrough && slot >= this.trimmed && this.installing === undefined;',
        'const fits = slot >= this.trimmed && this.installing === undefined;',
      ),
    ],
  }),
  mutant({
    id: 'p4-trimmed-is-unknown',
    title: 'an acceptor that lost its checkpoint reports its trimmed slots as empty instead of chosen',
    quietBecause: 'no checkpoint is lost',
    edits: [edit(ACCEPTOR, 'return Math.max(this.chosenThrough, this.trimmed);', 'return this.chosenThrough;')],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p3-blank-twin-admitted',
    title: 'a node that lost its disk is admitted again under its old id',
    quietBecause: 'no disk is lost',
    edits: [
      edit(
        consensus('admission.ts'),
        "return this.known.get(from) === storageId ? 'known' : 'conflict';",
        "return 'known';",
      ),
    ],
  }),
  mutant({
    id: 'p3-identity-not-durable',
    title: 'a peer’s messages count before its identity is flushed',
    quietBecause: 'no disk is lost',
    edits: [
      edit(
        consensus('admission.ts'),
        'if (introduction !== undefined && introduction.token <= this.env.outbox.durableToken) {',
        'if (introduction !== undefined) {',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p15-writes-without-room',
    title: 'an acceptor whose disk is full still promises and accepts',
    quietBecause: 'no disk is full',
    edits: [
      edit(
        consensus('paxos-replica.ts'),
        'if (this.env.mayWrite || !this.acceptor.hasToWrite(body, entries)) return false;',
        'if (this.env.mayWrite || this.acceptor.hasToWrite(body, entries)) return false;',
      ),
      edit(
        consensus('paxos-replica.ts'),
        "assert(this.env.mayWrite || !this.outbox.hasWrites, 'nothing is written to a disk without room');",
        '',
      ),
    ],
  }),
  mutant({
    id: 'p18-candidate-waits-for-a-snapshot',
    title: 'a candidate that lacks slots which all others have trimmed stays a candidate while it fetches a snapshot',
    quietBecause: 'no node lags behind the trimmed log',
    edits: [
      edit(
        consensus('paxos-replica.ts'),
        'if (!this.catchup.needsSnapshot) return;\n',
        'if (this.catchup.highestKnownChosen >= 0) return;\n',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p19-broken-transfer-awaited',
    title: 'a replica waits forever for a snapshot whose transfer failed',
    quietBecause: 'no transfer fails',
    edits: [
      edit(
        consensus('snapshot-fetch.ts'),
        'this.from = undefined;\n    this.env.counters.snapshotsFailed += 1;',
        'this.env.counters.snapshotsFailed += 1;',
      ),
    ],
  }),
  mutant({
    id: 'p10-gap-not-closed',
    title: 'after a crash between install and trim, log entries below the checkpoint count as chosen',
    quietBecause: 'no process dies at that moment',
    edits: [
      edit(
        ACCEPTOR,
        'if ((durable.logChosenThroughSlot ?? unknown) >= this.checkpoint || this.trimmed === this.checkpoint) return;',
        'if (this.checkpoint >= 0 || (durable.logChosenThroughSlot ?? unknown) >= this.checkpoint) return;',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p10-trims-while-installing',
    title: 'the log is trimmed while a snapshot replaces the checkpoint that allowed the trim',
    quietBecause: 'no snapshot is installed',
    edits: [
      edit(
        ACCEPTOR,
        'if (through <= this.trimmed || this.installing !== undefined) return;',
        'if (through <= this.trimmed) return;',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
  mutant({
    id: 'p3-learns-from-a-stranger',
    title: 'a peer’s report of chosen slots is believed before the peer’s identity is recorded',
    quietBecause: 'no disk is lost',
    edits: [
      edit(
        consensus('paxos-replica.ts'),
        'if (this.components.admission.isIdentified(from)) this.acceptor.learn(leader, chosenThroughSlot);',
        'this.acceptor.learn(leader, chosenThroughSlot);',
      ),
    ],
    dies: CORE_TESTS_FIRST,
  }),
];
