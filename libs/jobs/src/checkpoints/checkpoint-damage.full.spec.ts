import fc from 'fast-check';
import { asRows, checkpointOf, recordsOf, viewOf } from '../testing/checkpoint-replicas.spec-support.js';
import { CommandGenerator, TIGHT_OPTIONS } from '../testing/generators/command-generator.spec-support.js';
import type { StateRecord } from '../model/rows/state-record.js';
import type { AttemptRecord, ExecTask } from '../model/records/jobs/job.js';
import { JobsError } from '../record-declarations/jobs-error.js';
import {
  aNode,
  anEnd,
  anHttpTask,
  aScheduleSpec,
  aSpec,
  aWorker,
  Driver,
  someLimits,
  START_MS,
} from '../testing/machine.spec-support.js';
import { NO_QUEUE_SETTINGS } from '../model/records/queues/queue.js';
import { readAll } from '../record-declarations/shape.js';
import { beginJobsRestore, restoreJobsStateMachine } from '../state-machine/state-machine.js';
import { SESSION_ROWS } from '../model/tables/client-sessions.js';
import { checkpointKey } from '../model/rows/checkpoint-keys.js';
import { JOB_ROWS } from '../model/storage/job-entry.js';
import type { JobRow } from '../model/storage/job-entry.js';

/** Builds a state that has records of many kinds. */
function richState(): Driver {
  const driver = new Driver(TIGHT_OPTIONS);
  driver.raiseLevel();
  const labels = { zone: 'a' };
  driver.open(aWorker('w1', { labels, handlers: ['mail'] }));
  driver.open(aWorker('w2', { runsHttp: true }));
  const specs = [aSpec({ labels }), aSpec({ task: { kind: 'handler', handler: 'mail', payload: 'cA==' } }), aSpec()];
  const [first, second] = driver.submit(...specs) as [string, string];
  driver.start('w1', driver.assign(first, 'w1'));
  driver.assign(second, 'w1');
  driver.complete('w2');
  driver.finish('w2', driver.assign(driver.submitOne(), 'w2'), anEnd('failed', { signal: 'SIGKILL', message: 'm' }));
  driver.command({ type: 'submitJobs', specs: [aSpec()], idempotencyKey: 'k1' });
  driver.command({ type: 'submitJobs', specs: [], idempotencyKey: 'k2' });
  driver.command({ type: 'closeWorker', workerId: 'w2', incarnation: 1, cause: 'lost' });
  driver.open(aWorker('w3'));
  driver.command({ type: 'closeWorker', workerId: 'w3', incarnation: 1, cause: 'left' });
  driver.command({ type: 'registerNode', node: aNode('n1', { labels }) });
  driver.command({ type: 'registerNode', node: aNode('n2', { kind: 'registry' }) });
  // The state stores the reply to each recent command, to answer duplicates. Run many kinds of command, so that the
  // checkpoint contains every kind of reply.
  const generator = new CommandGenerator(driver.machine, ['c8', 'c9']);
  const types = [
    'cancelJob',
    'assignJobs',
    'reportAttempts',
    'loseAttempts',
    'setFeatureLevel',
    'deregisterNode',
    'closeWorker',
    'openAgentSession',
    'registerNode',
  ] as const;
  for (const [seed, type] of [...types, ...types].entries()) driver.apply(generator.envelope({ type, seed }));
  driver.open(aWorker('w1', { incarnation: 50 }));
  driver.open(aWorker('w5', { runsHttp: true }));
  const exec = aSpec().task;
  const evicted = driver.submit(
    aSpec({ task: anHttpTask() }),
    aSpec({ task: { ...exec, limits: someLimits() } as ExecTask }),
  );
  for (const jobId of evicted) driver.assign(jobId, 'w5');
  driver.schedule('w5', 'draining', START_MS - 1);
  driver.evict('w5');
  driver.report('w5', driver.attemptOf(evicted[0] as string), { end: anEnd('lost') });
  const job = aSpec({ killGraceMs: 7 });
  const timed = aScheduleSpec({ job, overlap: 'terminateOther', startAtMs: START_MS, endAtMs: START_MS + 10_000 });
  driver.command({ type: 'setSchedule', scheduleId: 'backup', spec: timed, paused: false });
  driver.command({ type: 'triggerSchedule', scheduleId: 'backup' });
  const firing = driver.machine.scheduleJobs('backup').active[0] as string;
  driver.report('w1', driver.assign(firing, 'w1'), { startedAtMs: 5 });
  driver.command({ type: 'triggerSchedule', scheduleId: 'backup' });
  driver.command({ type: 'pauseSchedule', scheduleId: 'backup', paused: true, reason: 'p' });
  const running = driver.submitOne();
  driver.report('w1', driver.assign(running, 'w1'), { startedAtMs: 5 });
  driver.assign(driver.submitOne(), 'w1');
  const settings = { ...NO_QUEUE_SETTINGS, maxRunning: 7, rate: { tokens: 1, perMs: 10, burst: 2 } };
  driver.command({ type: 'setQueue', queue: 'mail', settings, ifRevision: undefined });
  return driver;
}

const driver = richState();
const { machine } = driver;
const slot = machine.appliedSlot;
const stateHash = machine.stateHash();
// `stored-packs.spec.ts` damages the other form of pages.
const checkpoint = checkpointOf(asRows(machine.records()));
const records = () => recordsOf(checkpoint);

/** The code of the error that restoring from these records ends with; undefined when it succeeds. */
function errorOf(damaged: readonly StateRecord[], hash: string | null = stateHash, atSlot = slot) {
  try {
    const restored = restoreJobsStateMachine(TIGHT_OPTIONS, atSlot, damaged, hash ?? undefined);
    restored.checkInvariants();
    // The restore reported no error. That is acceptable only if the damage had no effect on the restored state.
    expect(viewOf(restored)).toBe(viewOf(machine));
    return undefined;
  } catch (error) {
    if (error instanceof JobsError) return error.facts;
    throw error;
  }
}

/** Returns the path of every position within a nested value. */
function pathsOf(value: unknown, path: readonly (string | number)[] = []): (readonly (string | number)[])[] {
  if (typeof value !== 'object' || value === null) return [path];
  const inner = Object.entries(value).flatMap(([name, field]) => pathsOf(field, [...path, name]));
  return [path, ...inner];
}

function replaced(value: unknown, path: readonly (string | number)[], by: unknown): unknown {
  const [name, ...rest] = path;
  if (name === undefined) return by;
  const copy: Record<string, unknown> | unknown[] = Array.isArray(value)
    ? [...(value as unknown[])]
    : { ...(value as Record<string, unknown>) };
  const fields = copy as Record<string, unknown>;
  if (rest.length === 0 && by === undefined && Array.isArray(copy)) copy.splice(Number(name), 1);
  else fields[name] = replaced(fields[name], rest, by);
  return copy;
}

/** Returns a copy of the job with `changes` applied to its attempts. */
function withAttempt(job: JobRow, changes: Partial<AttemptRecord>): JobRow {
  return { ...job, attempts: job.attempts.map((attempt) => ({ ...attempt, ...changes })) };
}

const strangeValues: readonly unknown[] = [
  undefined,
  null,
  true,
  false,
  '',
  'x',
  'online',
  'succeeded',
  '0',
  0,
  -1,
  1,
  2,
  77,
  1.5,
  2 ** 32,
  2 ** 32 + 1,
  Number.MAX_SAFE_INTEGER,
  [],
  ['exec'],
  ['refused', 'sessionEvicted'],
  {},
  { zone: 1 },
];

describe('a damaged checkpoint', () => {
  it('is whole before it is damaged', () => {
    expect(errorOf(records())).toBeUndefined();
    const kinds = new Set(records().map(({ key }) => key.slice(0, 2)));
    expect(kinds).toEqual(new Set(['c', 'j/', 'kb', 'n/', 'q/', 's/', 't/', 'u/', 'w/']));
    const sessions = records()
      .filter(({ key }) => key.startsWith('s/'))
      .flatMap(({ value }) => readAll(SESSION_ROWS.shape, (value as unknown[])[1], (value as number[])[0] as number));
    const types = new Set(sessions.flatMap(({ replies }) => replies.map(({ reply }) => reply.type)));
    expect(types.size).toBeGreaterThan(7);
  });

  it('is detected whichever value changed, and never crashes anything', () => {
    let found = 0;
    let passed = 0;
    let turn = 0;
    for (const [at, { key, value }] of records().entries()) {
      for (const path of pathsOf(value)) {
        // To save time, try only every sixth bad value on each field. Each field starts at a different offset in the
        // list, so all the bad values are still used across the records.
        turn += 1;
        for (let pick = turn % 6; pick < strangeValues.length; pick += 6) {
          const strange = strangeValues[pick];
          const damaged = records();
          damaged[at] = { key, value: replaced(value, path, strange) };
          if (errorOf(damaged) !== undefined) found += 1;
          else passed += 1;
        }
      }
    }
    expect(found).toBeGreaterThan(600);
    // A few damaged checkpoints restore without an error, because the substituted value is equivalent to the original.
    // Check that such cases are rare.
    expect(passed / found).toBeLessThan(0.1);
  });

  it('is found by its hash when a record is missing, twice, or under another key', () => {
    for (const [at, record] of records().entries()) {
      const missing = records();
      missing.splice(at, 1);
      expect(errorOf(missing)?.code).toBe('imageDamaged');
      expect(errorOf([...records(), record])?.code).toBe('imageDamaged');
      for (const key of [`${record.key}x`, record.key.slice(0, -1), 'x/1', '', 'j/', 'r/c1', 'k/1', 'w/', 'n/', 's/']) {
        const renamed = records();
        renamed[at] = { ...record, key };
        expect(errorOf(renamed)?.code).toBe('imageDamaged');
      }
    }
  });

  it('is found when records of an older checkpoint are among it', () => {
    const younger = richState();
    younger.complete('w1');
    younger.start('w1', younger.attemptOf(younger.machine.activeAttempts('w1').at(-1)?.jobId as string));
    const hash = younger.machine.stateHash();
    const mixed = checkpointOf(asRows(younger.machine.records()));
    let differences = 0;
    for (const [key, text] of checkpoint) {
      if (mixed.get(key) === text) continue;
      differences += 1;
      const records = recordsOf(new Map([...mixed, [key, text]]));
      expect(errorOf(records, hash, younger.machine.appliedSlot)).toMatchObject({ code: 'imageDamaged' });
    }
    expect(differences).toBeGreaterThan(2);
  });

  it('is found when it is of another slot, group or generation', () => {
    expect(errorOf(records(), stateHash, slot + 1)).toMatchObject({ code: 'imageDamaged', key: 'c' });
    for (const options of [{ groupId: 8 }, { generation: 4 }]) {
      const restore = beginJobsRestore({ ...TIGHT_OPTIONS, ...options }, slot);
      expect(() => restore.add(records())).toThrow(expect.objectContaining({ code: 'imageDamaged' }) as Error);
    }
    expect(errorOf([])).toEqual({ code: 'imageDamaged', key: 'c', problem: 'is missing' });
  });

  it.each<[string, (job: JobRow) => JobRow]>([
    ['an active attempt of a worker that is gone', (job) => withAttempt(job, { workerId: 'w9' })],
    ['an active attempt of another incarnation', (job) => withAttempt(job, { workerIncarnation: 77 })],
    [
      'an active attempt with a token that was not minted',
      (job) => withAttempt(job, { fencingToken: { generation: 3, counter: 9_999 } }),
    ],
    ['an active attempt in a job that is ready', (job) => ({ ...job, state: 'ready' })],
    ['a finished job that has no place', (job) => ({ ...job, state: 'failed' })],
  ])('is found without a hash when it has %s', (_, damage) => {
    const damaged = records().map((record) => {
      if (!record.key.startsWith('j/')) return record;
      const [size, column] = record.value as [number, unknown];
      const rows = readAll(JOB_ROWS.shape, column, size).map((row) => (row.state === 'running' ? damage(row) : row));
      return { ...record, value: [size, JOB_ROWS.shape.write(rows)] };
    });
    expect(errorOf(damaged, null)).toMatchObject({ code: 'imageDamaged' });
  });

  it('says which record it was', () => {
    const key = checkpointKey('w', 1);
    const damaged = records().map((record) => (record.key === key ? { ...record, value: 7 } : record));
    expect(errorOf(damaged)).toEqual({ code: 'imageDamaged', key, problem: 'is no page, or there twice' });
  });

  it('is damage or nothing, whatever the records are', () => {
    const key = fc.oneof(
      fc.constantFrom(...checkpoint.keys()),
      fc.constantFrom('c', 'j/', 'k/', 'n/', 'q/', 's/', 'w/'),
    );
    const value = fc.oneof(fc.jsonValue(), fc.array(fc.jsonValue(), { minLength: 7, maxLength: 16 }));
    fc.assert(
      fc.property(fc.array(fc.record({ key, value }), { maxLength: 4 }), (strange) => {
        expect(['imageDamaged', 'featureLevelUnsupported']).toContain(errorOf(strange)?.code);
      }),
      { numRuns: 300 },
    );
  });
});
