// Deliberate bugs that the tests must catch. They break the recovery of a cluster from its surviving members, or its
// restore from a backup (pitfall P24 in docs/internals/mutants.md).
import { consensus, edit, mutant } from '../mutant.mjs';
import { SIMULATOR, tests, testsNamed } from '../places.mjs';

const SUCCESSION = consensus('succession.ts');
const RULES = { dies: [SIMULATOR, tests('libs/consensus', 'succession.spec')] };
const BASE = 'return Math.max(baseAt(wallMs), former.slot + SPARE_SLOTS + baseAt(sinceMs));';

export const DISASTER_MUTANTS = [
  mutant({
    id: 'p24-lower-ballot-kept',
    title: 'when survivors disagree about a slot, the value with the lower ballot is kept',
    quietBecause: 'no group is lost',
    ...RULES,
    edits: [edit(SUCCESSION, 'compareBallots(ballot, known.ballot) > 0', 'compareBallots(ballot, known.ballot) < 0')],
  }),
  mutant({
    id: 'p24-only-known-chosen-kept',
    title: 'a recovered group drops entries that its survivors had accepted but did not know to be chosen',
    quietBecause: 'no group is lost',
    ...RULES,
    edits: [edit(SUCCESSION, 'slot <= lastSlot; slot += 1', 'slot <= appliedSlot; slot += 1')],
  }),
  mutant({
    id: 'p24-recovery-ends-at-a-hole',
    title: 'a recovered group drops all entries above a slot that its survivors lack',
    quietBecause: 'no group is lost',
    ...RULES,
    edits: [
      edit(
        SUCCESSION,
        'entries.push({ slot, entry: highest.get(slot)?.entry ?? NOOP });',
        'if (!highest.has(slot)) break; entries.push({ slot, entry: highest.get(slot)?.entry ?? NOOP });',
      ),
    ],
  }),
  mutant({
    id: 'p24-former-name-kept',
    title: 'a recovered or restored group keeps its cluster id, so returning old members are taken for its own',
    quietBecause: 'no group is lost',
    ...RULES,
    edits: [edit(SUCCESSION, 'return { clusterId: newId,', 'return { clusterId: former.clusterId,')],
  }),
  mutant({
    id: 'p24-counts-by-the-clock',
    title: 'a recovered group takes its first slot from the clock alone, and reuses ids if the clock is wrong',
    quietBecause: 'clocks are correct',
    ...RULES,
    edits: [edit(SUCCESSION, BASE, 'return baseAt(wallMs + 0 * sinceMs);')],
  }),
  mutant({
    id: 'p24-counts-from-the-backup',
    title: 'groups restored from the same backup start at the same slot',
    quietBecause: 'a backup is restored only once',
    ...RULES,
    edits: [edit(SUCCESSION, BASE, 'return former.slot + SPARE_SLOTS + 0 * sinceMs;')],
  }),
  mutant({
    id: 'p24-one-former-group-known',
    title: 'a group that was recovered twice forgets its first cluster id, so its original members keep running',
    quietBecause: 'no group is lost twice',
    ...RULES,
    edits: [edit(SUCCESSION, '[former.clusterId, ...former.formerClusterIds]', '[former.clusterId]')],
  }),
  mutant({
    id: 'p24-former-group-followed',
    title: 'a worker that has served a recovered group goes back to the members of the old group',
    quietBecause: 'no group is lost',
    dies: [SIMULATOR, tests('libs/rpc', 'followed-cluster.spec')],
    edits: [
      edit('libs/rpc/src/worker/followed-cluster.ts', 'if (base < this.latest.base) throw clusterOutdated();', ''),
    ],
  }),
  mutant({
    id: 'p24-restore-changes-not-written',
    title: 'a restore copies the backup into the checkpoint, but leaves out what the new group has changed',
    quietBecause: 'the restored coordinator runs on the state in its memory until it restarts',
    dies: [tests('apps/coordinator', 'restore-backup.spec')],
    quiet: [testsNamed('apps/coordinator', 'leaves no checkpoint', 'restore-backup.spec')],
    edits: [
      edit(
        'apps/coordinator/src/features/backup/restore-backup.ts',
        'machine.takeChanges().map(encodeStateChange)',
        '[]',
      ),
    ],
  }),
];
