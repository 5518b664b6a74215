// Deliberate bugs (mutants) in the handling of corrupt records, and of disks that fill up, fail or hang. Their ids
// start with P12 and P14 to P17, the bug categories listed in docs/internals/mutants.md.
import { consensus, edit, mutant } from '../mutant.mjs';
import { tests, testsNamed } from '../places.mjs';

const storage = (file) => `libs/storage/src/${file}`;
const migrations = (file) => `libs/migrations/src/${file}`;
const HEALTH = 'apps/coordinator/src/kernel/replica/node-health.ts';

const QUIET_STORAGE = [
  testsNamed(
    'libs/storage',
    'a log opened again has what was appended|appends of one tick share',
    'open-log-store.spec',
  ),
];
const QUIET_GROUP = [
  testsNamed('apps/coordinator', 'a job submitted anywhere reaches a worker anywhere', 'group.spec'),
];
const IN_STORAGE = [tests('libs/storage', 'group-commit.spec', 'open-log-store.spec', 'recovery.spec')];
const IN_SEGMENTS = [tests('libs/storage', 'segment-log.spec')];
const IN_OLD_LOG = [tests('libs/migrations', 'log/')];
const QUIET_MIGRATION = [testsNamed('libs/migrations', 'is converted whole', 'migrate-directory.spec')];
const IN_HEALTH = [tests('apps/coordinator', 'replica/')];

export const STORAGE_MUTANTS = [
  mutant({
    id: 'p12-torn-commit-kept',
    title: 'a torn commit counts as complete',
    quietBecause: 'no write is torn',
    edits: [
      edit(storage('log/segments/segment-scan.ts'), 'torn === undefined && (await this.#isTorn(commit))', 'false'),
    ],
    dies: IN_SEGMENTS,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p12-torn-commit-not-erased',
    title: 'the sectors of a torn commit stay on the disk',
    quietBecause: 'no write is torn',
    edits: [edit(storage('log/segments/segment-log.ts'), 'await current.erase(end.offset, dirtyEndOffset);', '')],
    dies: IN_SEGMENTS,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p14-earlier-commit-taken-for-torn',
    title: 'a commit with a blank sector is dropped although a later commit was begun',
    quietBecause: 'no sector is lost',
    edits: [
      edit(
        storage('log/segments/segment-scan.ts'),
        'return !sectorOffsets(next.offset, following.length).some((offset) => isStamped(following, offset));',
        'return true;',
      ),
    ],
    dies: IN_SEGMENTS,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p14-lost-commit-skipped',
    title: 'the slots of a commit that is lost whole show their older values',
    quietBecause: 'no commit is lost',
    edits: [
      edit(
        storage('log/segments/segment-scan.ts'),
        'for (const slot of previous.slots) this.#markUnknown(place.segment, slot);',
        '',
      ),
    ],
    dies: IN_SEGMENTS,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p14-gap-in-commits-accepted',
    title: 'several lost commits count as one',
    quietBecause: 'no commit is lost',
    edits: [
      edit(
        storage('log/segments/segment-scan.ts'),
        'previous === undefined || !isSamePlace(previous.at, place)',
        'previous === undefined',
      ),
    ],
    dies: IN_SEGMENTS,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p14-unreadable-tail-dropped',
    title: 'a last commit that is unreadable is dropped, with its promise',
    quietBecause: 'no commit is lost',
    edits: [
      edit(
        storage('log/segments/segment-scan.ts'),
        'if (firstBlankOffset - end.offset >= BLOCK_BYTES && !breaksOff) throw this.#lost(end);',
        '',
      ),
    ],
    dies: IN_SEGMENTS,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p14-truncated-segment-accepted',
    title: 'the size of a segment is not checked',
    quietBecause: 'no segment is truncated',
    edits: [
      edit(
        storage('log/segments/segment-scan.ts'),
        'this.#file(segment).sizeBytes < leastBytes',
        'this.#file(segment).sizeBytes < 0',
      ),
    ],
    dies: IN_SEGMENTS,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p14-foreign-segment-accepted',
    title: 'a segment of another log is read as part of this one',
    quietBecause: 'no segment is replaced',
    edits: [edit(storage('log/segments/segment-scan.ts'), 'summary.logId !== logId', 'false')],
    dies: IN_SEGMENTS,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p14-peers-written-once',
    title: 'only one commit carries a new peer',
    quietBecause: 'no commit is lost',
    edits: [
      edit(storage('log/segments/segment-log.ts'), 'const IDENTITIES_COPIES = 2;', 'const IDENTITIES_COPIES = 1;'),
    ],
    dies: IN_SEGMENTS,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p16-page-cache-believed',
    title: 'a start trusts that the last commit, which it can read, is on the disk',
    quietBecause: 'no flush fails',
    edits: [edit(storage('log/segments/segment-log.ts'), 'await log.#repeatEntriesOf(scanned.last);', '')],
    dies: IN_SEGMENTS,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p14-conversion-forgets-unknown',
    title: 'the conversion to segments turns an unknown slot into an empty one',
    quietBecause: 'no record is damaged',
    edits: [edit(migrations('log/lmdb-log.ts'), "return state === SLOT_HOLE ? 'hole' : 'unknown';", "return 'hole';")],
    dies: IN_OLD_LOG,
    quiet: QUIET_MIGRATION,
  }),
  mutant({
    id: 'p14-converted-log-not-verified',
    title: 'the segments replace the log in LMDB without being read back',
    quietBecause: 'every write arrives intact',
    edits: [edit(migrations('log/log-migration.ts'), 'await verifySegments(directory, log);', '')],
    dies: IN_OLD_LOG,
    quiet: QUIET_MIGRATION,
  }),
  mutant({
    id: 'p14-converted-checkpoint-not-verified',
    title: 'a converted checkpoint replaces the old one, whatever state it reads back as',
    quietBecause: 'every write arrives intact',
    edits: [edit(migrations('checkpoint/checkpoint-migration.ts'), 'check.finish(machine.stateHash());', '')],
    dies: [tests('libs/migrations', 'checkpoint-migration.spec')],
    quiet: QUIET_MIGRATION,
  }),
  mutant({
    id: 'p14-converted-history-not-verified',
    title: 'a converted history replaces the old one without being read back',
    quietBecause: 'every write arrives intact',
    edits: [edit(migrations('history/history-migration.ts'), 'if (found !== jobCount)', 'if (false)')],
    dies: [tests('libs/migrations', 'migrate-directory.spec')],
    quiet: QUIET_MIGRATION,
  }),
  mutant({
    id: 'p12-converted-history-not-flushed',
    title: "the old history is deleted while the name of the new one's file may be only in the page cache",
    quietBecause: 'the power never fails',
    edits: [edit(migrations('history/history-migration.ts'), 'await flushDirectory(this.draft);', '')],
    dies: [testsNamed('libs/migrations', 'are flushed before old data', 'migrate-directory.full.spec')],
    quiet: QUIET_MIGRATION,
  }),
  mutant({
    id: 'p14-stray-bit-taken-for-data',
    title: 'one flipped bit makes a blank sector count as written',
    quietBecause: 'no bit flips',
    edits: [edit(storage('log/segments/sectors.ts'), 'const MAX_STRAY_BITS = 4;', 'const MAX_STRAY_BITS = 0;')],
    dies: IN_SEGMENTS,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p14-checksum-not-computed',
    title: 'a record counts as valid if its stored checksum matches the digest, without recomputing the checksum',
    quietBecause: 'no bit flips',
    edits: [
      edit(
        storage('log/entry-record.ts'),
        'if (bytes === undefined || body === undefined || bytes.readUInt32BE(0) !== expected) return undefined;',
        'if (bytes === undefined || bytes.readUInt32BE(0) !== expected) return undefined;',
      ),
      edit(
        storage('log/entry-record.ts'),
        'bytes.readUInt32BE(0) === expected && checksum(bytes.subarray(4)) === expected && readUint64(bytes, 6) === slot',
        'bytes.readUInt32BE(0) === expected && readUint64(bytes, 6) === slot',
      ),
    ],
    dies: IN_OLD_LOG,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p14-vanished-record-is-a-hole',
    title: 'a missing record counts as never accepted',
    quietBecause: 'no record vanishes',
    edits: [
      edit(
        migrations('log/log-scan.ts'),
        'if (!fits) digest',
        'if (!fits && bytes === undefined) digest.forget(slot);\nelse if (!fits) digest',
      ),
      edit(
        migrations('log/slot-digest.ts'),
        '  markUnknown(',
        '  forget(slot: Slot): void {\nthis.#states[this.#indexOf(slot)] = SLOT_HOLE;\n}\nmarkUnknown(',
      ),
    ],
    dies: IN_OLD_LOG,
    quiet: QUIET_MIGRATION,
  }),
  mutant({
    id: 'p14-vanished-digest-is-empty',
    title: 'a missing digest counts as a block of holes',
    quietBecause: 'no digest vanishes',
    edits: [
      edit(migrations('log/log-scan.ts'), 'digest ?? allUnknown(block, manifest)', 'digest ?? new SlotDigest(block)'),
    ],
    dies: IN_OLD_LOG,
    quiet: QUIET_MIGRATION,
  }),
  mutant({
    id: 'p14-old-page-not-noticed',
    title: 'individually valid digests are trusted, although their sum shows that a page is stale',
    quietBecause: 'no page reverts to an old version',
    edits: [
      edit(
        migrations('log/log-scan.ts'),
        'const sumIsWrong = !isDigestLost && sum !== manifest.digestSum;',
        'const sumIsWrong = false;',
      ),
    ],
    dies: IN_OLD_LOG,
    quiet: QUIET_MIGRATION,
  }),
  mutant({
    id: 'p14-old-promise-believed',
    title: 'a promise record from an older commit is trusted',
    quietBecause: 'no page reverts to an old version',
    edits: [
      edit(
        migrations('log/lmdb-log-open.ts'),
        "if (promiseChecksum !== manifest.promiseChecksum) throw promiseDamaged(directory, 'it is an older one');",
        '',
      ),
    ],
    dies: IN_OLD_LOG,
    quiet: QUIET_MIGRATION,
  }),
  mutant({
    id: 'p14-damaged-acceptor-counts',
    title: 'phase 1 counts an acceptor for a slot that it cannot read',
    quietBecause: 'every record can be read',
    edits: [
      edit(
        consensus('leader/phase1.ts'),
        'if (knowing >= membership.phase1Quorum) continue;',
        'if (knowing >= 1) continue;',
      ),
    ],
  }),
  mutant({
    id: 'p14-unknown-slots-not-told',
    title: 'a promise leaves out the slots that cannot be read, as if they were empty',
    quietBecause: 'every record can be read',
    edits: [edit(consensus('acceptor.ts'), 'unknownSlots: chunkIndex === 0 ? unknownSlots : [],', 'unknownSlots: [],')],
  }),
  mutant({
    id: 'p15-writes-on-a-full-disk',
    title: 'a node whose disk is full gives up leadership but keeps writing until a commit fails',
    quietBecause: 'no disk is full',
    edits: [
      edit(
        HEALTH,
        "if (this.modules.diskLevel() === 'full') return DISK_FULL;",
        "if (this.modules.diskLevel() === 'full') return DISK;",
      ),
    ],
    dies: IN_HEALTH,
    quiet: QUIET_GROUP,
  }),
  mutant({
    id: 'p15-leads-on-a-low-disk',
    title: 'a node that is low on disk space stays leader',
    quietBecause: 'no disk is full',
    edits: [edit(HEALTH, "if (this.modules.diskLevel() === 'low') return DISK;", '')],
    dies: IN_HEALTH,
    quiet: QUIET_GROUP,
  }),
  mutant({
    id: 'p16-commit-tried-again',
    title: 'a failed commit is retried, and the retry’s success is trusted',
    quietBecause: 'no commit fails',
    edits: [
      edit(
        storage('group-commit.ts'),
        'await this.options.commit(this.#running.map((waiting) => waiting.item));',
        'const items = this.#running.map((waiting) => waiting.item);\n      await this.options.commit(items).catch(() => this.options.commit(items));',
      ),
    ],
    dies: IN_STORAGE,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p17-hung-flush-not-seen',
    title: 'the age of pending writes covers only queued writes, not the flush in progress',
    quietBecause: 'no flush hangs',
    edits: [
      edit(
        storage('group-commit.ts'),
        'const oldest = this.#running[0] ?? this.#queue[0];',
        'const oldest = this.#queue[0];',
      ),
    ],
    dies: IN_STORAGE,
    quiet: QUIET_STORAGE,
  }),
  mutant({
    id: 'p17-fit-with-a-hung-disk',
    title: 'a node whose flush hangs reports itself healthy',
    quietBecause: 'no flush hangs',
    edits: [edit(HEALTH, 'if (this.diskIsSlow) return { ...DISK, isSlow: true };', '')],
    dies: IN_HEALTH,
    quiet: QUIET_GROUP,
  }),
  mutant({
    id: 'p14-download-not-compared',
    title: 'a downloaded snapshot counts as complete although its digest differs from the offer’s',
    quietBecause: 'every download is intact',
    edits: [
      edit(
        'libs/storage/src/incoming-snapshot.ts',
        'digest !== digestOf(this.offer) || this.#records',
        'this.#records',
      ),
    ],
    dies: [tests('libs/storage', 'snapshot-directory.spec')],
    quiet: [testsNamed('libs/storage', 'a transfer resumes after a restart', 'snapshot-directory.spec')],
  }),
];
