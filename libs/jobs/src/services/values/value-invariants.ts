import { assert } from '@synod/base';
import type { JobsState } from '../../model/jobs-state.js';
import { valuesOf, valuesOfJob } from '../../model/records/values/named-values.js';
import { chargedBytesOf, chargedValueBytes } from '../../model/records/values/value-store.js';
import { isSha256 } from '../../model/tables/values/hash-words.js';
import type { ValueObject } from '../../model/tables/values/value-columns.js';

/**
 * Checks the invariants of the value store:
 * - V1: A value's count of uses is how often unfinished jobs, dead letters, staged jobs, runs and schedules name it.
 * - V2: Each object id was issued, and belongs to one upload, or to values that don't overlap. The budget counts all of them.
 * - V3: The values of a run that is no longer kept are due to be released.
 */
export function checkValues(state: JobsState): void {
  checkUses(state);
  checkObjects(state);
  const { runValues } = state;
  const hasOutdated = runValues.all().some((run) => !runValues.isKept(run));
  assert(runValues.hasOutdated === hasOutdated, 'V3 outdated runs are noticed');
}

function checkUses({ jobs, schedules, staged, runValues, values }: JobsState): void {
  const holders = [...jobs.values()].filter(({ state }) => state !== 'succeeded' && state !== 'cancelled');
  const named = [
    ...holders.flatMap((job) => valuesOfJob(job.toRecord())),
    ...[...schedules.entries()].flatMap(({ job }) => valuesOf(job)),
    ...staged.all().flatMap(({ specs }) => specs.flatMap(valuesOf)),
  ];
  const hashes = [...named.map(({ sha256 }) => sha256), ...runValues.all().flatMap((run) => run.hashes)];
  const expected = new Map<string, number>();
  for (const sha256 of hashes.filter(isSha256)) expected.set(sha256, (expected.get(sha256) ?? 0) + 1);
  for (const { sha256, uses, object } of values.all()) {
    assert(uses === (expected.get(sha256) ?? 0), 'V1 uses are counted', () => `${sha256} has ${uses}`);
    assert(uses > 0 || object !== undefined, 'V1 a value without an object is in use', () => sha256);
    expected.delete(sha256);
  }
  assert(expected.size === 0, 'V1 every named value is counted', () => [...expected.keys()].join());
}

function checkObjects({ values, valueUploads, valueStore }: JobsState): void {
  const rows = values.all();
  const objects = rows.flatMap(({ object }) => object ?? []);
  const unused = rows.flatMap(({ object, uses }) => (uses === 0 && object ? [object] : []));
  const distinct = [...new Map(objects.map((object) => [object.objectId, object])).values()];
  const ids = [...distinct.map(({ objectId }) => objectId), ...valueUploads.all().map(({ order }) => order)];
  const lastId = valueStore.record?.lastObjectId ?? 0;
  assert(new Set(ids).size === ids.length && ids.every((id) => id <= lastId), 'V2 an object id is issued once');
  checkOverlaps(objects);
  const usedBytes = distinct.reduce((sum, it) => sum + (it.shared?.chargedBytes ?? chargedValueBytes(it.sizeBytes)), 0);
  assert(values.size === objects.length && values.usedBytes === usedBytes, 'V2 the budget counts every value');
  assert(values.unusedBytes === chargedBytesOf(unused), 'V2 unused values are counted');
  assert(valueUploads.reservedBytes === chargedBytesOf(valueUploads.all()), 'V2 the budget counts every upload');
}

function checkOverlaps(objects: readonly ValueObject[]): void {
  const endsById = new Map<number, number>();
  const byOffset = [...objects].sort((left, right) => (left.shared?.offset ?? 0) - (right.shared?.offset ?? 0));
  for (const { objectId, sizeBytes, shared } of byOffset) {
    assert((shared?.offset ?? 0) >= (endsById.get(objectId) ?? 0), 'V2 the values of an object are apart');
    endsById.set(objectId, shared === undefined ? Infinity : shared.offset + sizeBytes);
  }
}
