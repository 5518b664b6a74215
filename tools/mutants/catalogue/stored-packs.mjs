// Deliberate bugs that the tests must catch, in the packs that a checkpoint stores (pitfall P10).
import { edit, mutant } from '../mutant.mjs';
import { tests, testsNamed } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;

const IN_STATE = {
  dies: [tests('libs/jobs', 'stored-packs.spec')],
  quiet: [testsNamed('libs/jobs', 'no longer refer to the submitted objects', 'packed-jobs.spec')],
};

export const STORED_PACK_MUTANTS = [
  mutant({
    id: 'p10-packs-for-older-members',
    title: 'packs are stored below the feature level at which every member can read them',
    quietBecause: 'all members run the newest version',
    edits: [
      edit(jobs('model/jobs-state.ts'), 'if (this.featureLevel >= STORED_PACKS_LEVEL) this.jobRows', 'this.jobRows'),
    ],
    ...IN_STATE,
  }),
  mutant({
    id: 'p10-pack-checksum-ignored',
    title: 'a stored pack is loaded although its checksum is wrong',
    quietBecause: 'nothing is damaged',
    edits: [edit(jobs('model/storage/stored-pack.ts'), "throw damaged('has a wrong checksum');", 'lanes.begin(0);')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p10-deep-check-trusts-hashes',
    title: 'the check of a backup trusts the hashes that are stored with packs',
    quietBecause: 'every job has its stored hash',
    edits: [edit(jobs('checkpoints/restore-jobs.ts'), 'this.checks.rehashesAllJobs || ', '')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p10-hashes-of-another-version',
    title: 'the hashes that a version with another state hash has stored are used',
    quietBecause: 'the state hash has not changed',
    edits: [edit(jobs('model/storage/stored-pack.ts'), 'view.getUint8(VERSION_AT) === STATE_HASH_VERSION', 'true')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p10-stale-pack-is-stored',
    title: 'a pack is stored with the jobs that have left it',
    quietBecause: 'a page is usually packed again before it is written',
    edits: [edit(jobs('model/storage/job-store.ts'), 'places.length === page.jobs.length', 'places.length > 0')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p10-escaped-text-counts-as-plain',
    title: 'a restart charges no memory for the characters that JSON escapes',
    quietBecause: 'no text has such a character',
    edits: [edit(jobs('model/storage/job-pack.ts'), ' || byte === BACKSLASH', '')],
    ...IN_STATE,
  }),
];
