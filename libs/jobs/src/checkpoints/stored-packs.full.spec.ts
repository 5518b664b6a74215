import fc from 'fast-check';
import { expectCoverage } from '@synod/testkit';
import type { JobRecord } from '../model/records/jobs/job.js';
import { MAX_FEATURE_LEVEL } from '../model/records/feature-levels.js';
import type { StateRecord } from '../model/rows/state-record.js';
import { isStoredPack, readStoredPack } from '../model/storage/stored-pack.js';
import { createJobsStateMachine, restoreJobsStateMachine } from '../state-machine/state-machine.js';
import type { CheckedJobsStateMachine } from '../state-machine/state-machine.js';
import { asRows, checkpointOf, derivedViewOf, recordsOf, viewOf } from '../testing/checkpoint-replicas.spec-support.js';
import {
  CommandGenerator,
  TIGHT_OPTIONS,
  WEIGHTED_TYPES,
} from '../testing/generators/command-generator.spec-support.js';

/** Favours the commands that create waiting jobs of many kinds. */
const TYPES = [
  ...WEIGHTED_TYPES,
  ...new Array<'submitJobs'>(20).fill('submitJobs'),
  ...new Array<'setQueue'>(5).fill('setQueue'),
  ...new Array<'triggerSchedule'>(5).fill('triggerSchedule'),
];

const step = fc.record({
  type: fc.noBias(fc.constantFrom(...TYPES)),
  seed: fc.noBias(fc.nat()),
  /** How many rows are packed after the command, so that pages are caught in every form. */
  preparedRows: fc.constantFrom(0, 1, Infinity),
});
const log = fc.array(step, { minLength: 60, maxLength: 160, size: 'max' });
const ENTRIES_PER_RESTORE = 20;

function restored(original: CheckedJobsStateMachine, records: readonly StateRecord[]): CheckedJobsStateMachine {
  const machine = restoreJobsStateMachine(TIGHT_OPTIONS, original.appliedSlot, records, original.stateHash());
  machine.checkInvariants();
  return machine;
}

/** Names the kinds of job that the stored packs among the records hold. */
function kindsIn(records: readonly StateRecord[]): string[] {
  const packs = records.map(({ value }) => value).filter(isStoredPack);
  return packs
    .map(readStoredPack)
    .flatMap(({ jobs, otherRows }) => [
      ...(otherRows.length > 0 ? ['otherRows'] : []),
      ...jobs.flatMap(({ fields, payload }) => [
        ...Object.keys(fields),
        ...Object.keys(fields.spec),
        ...(payload === undefined ? [] : ['payload']),
        ...(fields.attempts.length > 0 ? ['attempted'] : []),
      ]),
    ]);
}

it('stored packs restore to exactly the state that their rows rebuild, at any point of any log', () => {
  const seen = new Set<string>();
  fc.assert(
    fc.property(log, (steps) => {
      const original = createJobsStateMachine(TIGHT_OPTIONS);
      const retired: JobRecord[] = [];
      const generator = new CommandGenerator(original, undefined, retired);
      original.apply(1, [generator.plainEnvelope({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL })]);
      let copies: CheckedJobsStateMachine[] = [];
      for (const [at, { preparedRows, ...choice }] of steps.entries()) {
        const slot = original.appliedSlot + 1;
        const commands = [generator.envelope(choice)];
        const applied = original.apply(slot, commands);
        retired.push(...applied.retired);
        original.prepareChanges(preparedRows);
        if (preparedRows === Infinity) original.takeChanges();
        for (const copy of copies) {
          expect(copy.apply(slot, commands)).toEqual(applied);
          expect(copy.stateHash()).toBe(original.stateHash());
        }
        if ((at + 1) % ENTRIES_PER_RESTORE !== 0) continue;
        const records = recordsOf(checkpointOf(original.records()));
        const loaded = restored(original, records);
        const rebuilt = restored(original, asRows(records));
        expect(derivedViewOf(loaded)).toBe(derivedViewOf(rebuilt));
        expect(viewOf(loaded)).toBe(viewOf(original));
        copies = [loaded, rebuilt];
        for (const kind of kindsIn(records)) seen.add(kind);
      }
    }),
    { numRuns: 10 },
  );
  expectCoverage(() => {
    const wanted = ['otherRows', 'payload', 'attempted', 'waitsUntilMs', 'priority', 'limitKey', 'uniqueKey', 'firing'];
    expect(wanted.filter((kind) => !seen.has(kind))).toEqual([]);
  });
});
