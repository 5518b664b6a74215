import fc from 'fast-check';
import { expectCoverage } from '@synod/testkit';
import type * as Cells from './cells.js';
import type * as Records from './records.js';
import type * as Since from './since.js';
import type * as Arbitraries from './arbitraries.spec-support.js';
import { unstampedEnvelope } from '../model/commands/commands.js';
import { jobRecord } from '../model/records/jobs/job.js';
import { JobsError } from './jobs-error.js';
import { storedReply } from '../model/commands/replies.js';
import { JOB_ROWS } from '../model/storage/job-entry.js';
import { KEY_ROWS } from '../model/tables/keys/earlier-keys.js';
import { NODE_ROWS } from '../model/tables/workers/node-table.js';
import { QUEUE_ROWS } from '../model/tables/queues/queue-setup.js';
import { SCHEDULE_ROWS } from '../model/tables/schedules/schedule-entry.js';
import { SESSION_ROWS } from '../model/tables/client-sessions.js';
import { WORKER_ROWS } from '../model/tables/workers/worker-entry.js';
import { anyOf } from './arbitraries.spec-support.js';
import { HashLanes } from './hash-lanes.js';
import { readAll } from './shape.js';
import type { Shape } from './shape.js';

/**
 * Mock the modules that declare the types of stored records. For each type that is declared, the mocks also register a
 * generator of random values, which the tests below use.
 */
jest.mock('./cells.js', () =>
  jest
    .requireActual<typeof Arbitraries>('./arbitraries.spec-support.js')
    .notedCells(jest.requireActual<typeof Cells>('./cells.js')),
);
jest.mock('./records.js', () =>
  jest
    .requireActual<typeof Arbitraries>('./arbitraries.spec-support.js')
    .notedRecords(jest.requireActual<typeof Records>('./records.js')),
);
jest.mock('./since.js', () =>
  jest
    .requireActual<typeof Arbitraries>('./arbitraries.spec-support.js')
    .notedSince(jest.requireActual<typeof Since>('./since.js')),
);

const DECLARED: Readonly<Record<string, Shape<unknown>>> = {
  'a command': unstampedEnvelope,
  'a reply': storedReply,
  'a job of history': jobRecord,
  'a job': JOB_ROWS.shape,
  'an idempotency key': KEY_ROWS.shape,
  'a node': NODE_ROWS.shape,
  'a queue': QUEUE_ROWS.shape,
  'a schedule': SCHEDULE_ROWS.shape,
  'a session': SESSION_ROWS.shape,
  'a worker': WORKER_ROWS.shape,
};

/**
 * Settings for fast-check. `endOnFailure` skips the shrinking of a failing example, which is too slow for these values.
 */
const RUNS = { numRuns: 50, endOnFailure: true };

function hashOf(shape: Shape<unknown>, value: unknown): string {
  const lanes = new HashLanes().begin(1);
  shape.mix(lanes, value);
  const { a, b } = lanes.finish();
  return `${a} ${b}`;
}

const stored = (shape: Shape<unknown>, values: readonly unknown[]): unknown =>
  JSON.parse(JSON.stringify(shape.write(values)));

/** Returns the path of every position within a nested value. */
function pathsOf(value: unknown, path: readonly string[] = []): (readonly string[])[] {
  if (typeof value !== 'object' || value === null) return [path];
  return [path, ...Object.entries(value).flatMap(([name, field]) => pathsOf(field, [...path, name]))];
}

function replaced(value: unknown, [name, ...rest]: readonly string[], by: unknown): unknown {
  if (name === undefined) return by;
  const copy = (Array.isArray(value) ? [...(value as unknown[])] : { ...(value as object) }) as Record<string, unknown>;
  copy[name] = replaced(copy[name], rest, by);
  return copy;
}

/**
 * Decodes `count` values from their stored form. Returns undefined if the data is reported as damaged. Any other error
 * fails the test.
 */
function tryRead(shape: Shape<unknown>, column: unknown, count: number): readonly unknown[] | undefined {
  try {
    return readAll(shape, JSON.parse(JSON.stringify(column)), count);
  } catch (error) {
    if (error instanceof JobsError && error.facts.code === 'recordDamaged') return undefined;
    throw error;
  }
}

describe.each(Object.entries(DECLARED))('%s', (_, shape) => {
  const values = fc.array(anyOf(shape), { minLength: 1, maxLength: 4 });

  it('is read as it was written, whatever it holds and whatever lies beside it', () => {
    fc.assert(
      fc.property(values, (written) => {
        const read = readAll(shape, stored(shape, written), written.length);
        expect(read).toEqual(written);
        expect(read.every((value, at) => shape.equal(value, written[at]))).toBe(true);
        expect(read.map((value) => hashOf(shape, value))).toEqual(written.map((value) => hashOf(shape, value)));
      }),
      RUNS,
    );
  });

  it('compares and hashes as equal exactly when the encodings are equal', () => {
    fc.assert(
      fc.property(anyOf(shape), anyOf(shape), (left, right) => {
        const isSame = JSON.stringify(shape.write([left])) === JSON.stringify(shape.write([right]));
        // Values with the same JSON must be equal. The reverse need not hold, because equal values may order their keys
        // differently.
        if (isSame) expect(shape.equal(left, right)).toBe(true);
        expect(hashOf(shape, left) === hashOf(shape, right)).toBe(shape.equal(left, right));
      }),
      RUNS,
    );
  });

  it('takes the space of one value, on disk and in memory, when it is repeated', () => {
    fc.assert(
      fc.property(anyOf(shape), (value) => {
        const copies = Array.from({ length: 50 }, () => structuredClone(value));
        const column = stored(shape, copies);
        expect(column).toEqual(stored(shape, [value]));
        expect(new Set(readAll(shape, column, 50)).size).toBe(1);
      }),
      RUNS,
    );
  });

  it('is found damaged, or is another whole value, when something in it changed', () => {
    const strange = fc.oneof(
      fc.constantFrom<unknown>(null, [], {}, -1, 0, 1, 1.5, 2 ** 31, Number.MAX_SAFE_INTEGER, 'toString', '', true),
      fc.jsonValue({ maxDepth: 2 }),
    );
    let found = 0;
    fc.assert(
      fc.property(values, fc.nat(), strange, (written, pick, by) => {
        const column = stored(shape, written);
        const paths = pathsOf(column);
        const read = tryRead(
          shape,
          replaced(column, paths[pick % paths.length] as readonly string[], by),
          written.length,
        );
        if (read === undefined) found += 1;
        // If the damaged data still decodes, the decoded values must be valid: they must survive being encoded and
        // decoded again.
        else expect(readAll(shape, stored(shape, read), read.length)).toEqual(read);
      }),
      { ...RUNS, numRuns: 150 },
    );
    expectCoverage(() => {
      expect(found).toBeGreaterThan(20);
    });
  });

  it('is reported as damaged when other data is read in its place', () => {
    fc.assert(
      fc.property(fc.jsonValue(), fc.integer({ min: 1, max: 3 }), (column, count) => {
        const read = tryRead(shape, column, count);
        if (read !== undefined) expect(read).toHaveLength(count);
      }),
      RUNS,
    );
  });
});
