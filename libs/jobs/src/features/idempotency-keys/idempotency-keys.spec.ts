import type { Command, SubmitJobs } from '../../model/commands/commands.js';
import { LASTING_KEYS_LEVEL } from '../../model/records/feature-levels.js';
import { GENERATED_KEY_PREFIX } from '../../model/records/jobs/idempotency-key.js';
import type { JobsOptions } from '../../model/records/options.js';
import { ON_REQUEST_TIMING } from '../../model/records/schedules/schedule.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { aScheduleSpec, aSpec, Driver, refused } from '../../testing/machine.spec-support.js';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;
/** The last feature level at which a full pool drops users' keys. */
const LEVEL_OF_DROPS = LASTING_KEYS_LEVEL - 1;
const GIB = 2 ** 30;
const MARKED = `${GENERATED_KEY_PREFIX}0b9e4c1a-7d52-4f3e-9a68-c2d41e5f7b80-`;

let driver: Driver;

function start(options: Partial<JobsOptions> = {}, level?: number): void {
  driver = new Driver(options);
  driver.raiseLevel(level);
}

function submission(idempotencyKey: string, queue: string, lifetimeMs?: number): SubmitJobs {
  const lifetime = lifetimeMs === undefined ? {} : { idempotencyKeyLifetimeMs: lifetimeMs };
  return { type: 'submitJobs', specs: [aSpec({ queue })], idempotencyKey, ...lifetime };
}

/** Submits one job under each of `count` keys, a millisecond apart, and returns the keys. */
function flood(prefix: string, count: number, queue: string, lifetimeMs?: number): string[] {
  const keys = Array.from({ length: count }, (_, at) => `${prefix}${at}`);
  for (const key of keys) {
    driver.nowMs += 1;
    driver.command(submission(key, queue, lifetimeMs));
  }
  return keys;
}

const known = (keys: readonly string[]) => keys.filter((key) => driver.machine.knowsKey(key));
const drops = () => driver.machine.idempotencyKeys.drops();
const userPool = () => driver.machine.idempotencyKeys.pools().find(({ kind }) => kind === 'user');

function notifyOfCluster(): void {
  const notification = {
    to: ['mailto:ops@example.org'],
    on: ['cluster' as const],
    queue: '',
    schedule: '',
    labels: {},
  };
  driver.command({ type: 'setNotification', name: 'ops', notification, keepsKey: false });
}

describe('generated idempotency keys', () => {
  it.each([
    ['marked keys', MARKED, undefined],
    ['the keys of writes with an id', `${GENERATED_KEY_PREFIX}hash-`, HOUR_MS],
  ])("%s displace no user's key, even in the same queue", (_, prefix, lifetimeMs) => {
    start({ maxIdempotencyKeys: 2, maxUserKeys: 3 });
    const mine = [...flood('short', 1, 'web', 10 * MINUTE_MS), ...flood('an hour', 1, 'web', HOUR_MS)];
    const generated = flood(prefix, 10, 'web', lifetimeMs);
    expect(known([...mine, ...generated])).toEqual([...mine, ...generated.slice(-2)]);
  });

  it("a busy queue's generated keys displace none of a quiet queue", () => {
    start({ maxIdempotencyKeys: 3 });
    const quiet = flood(`${MARKED}quiet`, 1, 'quiet');
    flood(MARKED, 10, 'busy');
    expect(known(quiet)).toEqual(quiet);
  });

  it("a key with the libraries' prefix but without a UUID is a user's key", () => {
    start({ maxIdempotencyKeys: 2 });
    const mine = flood(`${GENERATED_KEY_PREFIX}deploy-`, 1, 'web', 7 * DAY_MS);
    flood(MARKED, 10, 'web');
    expect(known(mine)).toEqual(mine);
  });

  it('a key is found in either pool, and moves to the other only after it has expired', () => {
    start({}, LEVEL_OF_DROPS);
    driver.command(submission('k', 'web', HOUR_MS));
    expect(driver.command(submission('k', 'web'))).toMatchObject({ replayed: true });
    driver.nowMs += HOUR_MS;
    expect(driver.command(submission('k', 'web'))).toMatchObject({ replayed: false });
    expect(driver.machine.idempotencyKeys.pools()).toMatchObject([{ keys: 1 }, { keys: 0 }]);
  });

  it('dropping a generated key is counted, but raises an alert only while a library may still retry', () => {
    start({ maxIdempotencyKeys: 1 });
    notifyOfCluster();
    flood(`${MARKED}first`, 1, 'web');
    driver.nowMs += MINUTE_MS;
    flood(`${MARKED}second`, 1, 'web');
    expect(drops()).toMatchObject([{ kind: 'generated', queue: 'web', count: 1, warnsUntilMs: 0 }]);
    expect(driver.machine.notifications.incidents()).toEqual([]);
    flood(`${MARKED}third`, 1, 'web');
    expect(driver.machine.notifications.incidents()).toMatchObject([{ facts: { keyKind: 'generated' } }]);
  });
});

describe("users' idempotency keys", () => {
  it("below level 19, keys of seven days in one queue don't push out the shorter keys of another", () => {
    start({ maxUserKeys: 5 }, LEVEL_OF_DROPS);
    const before = flood('before', 1, 'quiet', 10 * MINUTE_MS);
    const busy = flood('busy', 10, 'busy', 7 * DAY_MS);
    const after = flood('after', 1, 'quiet');
    expect(known([...before, ...busy, ...after])).toEqual([...before, ...busy.slice(-3), ...after]);
  });

  it('below level 19, a new key stays, even if it expires first and outweighs the whole pool', () => {
    start({ maxUserKeys: 3 }, LEVEL_OF_DROPS);
    flood('long', 3, 'web', 7 * DAY_MS);
    const specs = Array.from({ length: 50 }, () => aSpec({ queue: 'web', uniqueKey: 'u' }));
    const heavy = { ...submission('heavy', 'web', 1_000), specs };
    const first = driver.command(heavy);
    expect(driver.command(heavy)).toEqual({ ...first, replayed: true });
  });

  it('below level 19, an expired key makes room before any other key is dropped', () => {
    start({ maxUserKeys: 3 }, LEVEL_OF_DROPS);
    const long = flood('long', 2, 'busy', DAY_MS);
    flood('short', 1, 'quiet', 1_000);
    driver.nowMs += 1_000;
    flood('new', 1, 'busy');
    expect(known(long)).toEqual(long);
    expect(drops()).toEqual([]);
  });

  it('a key is refused for other jobs, and outlives its own job', () => {
    start();
    const first = driver.command(submission('k', 'web'));
    const [jobId = ''] = first.type === 'jobsSubmitted' ? first.jobIds : [];
    driver.command({ type: 'cancelJob', jobId, reason: '' });
    expect(driver.machine.job(jobId)).toBeUndefined();
    expect(driver.command(submission('k', 'web'))).toEqual({ ...first, replayed: true });
    expect(driver.command(submission('k', 'mail'))).toEqual(
      refused({ code: 'idempotencyKeyReused', idempotencyKey: 'k' }),
    );
  });

  it("the key of a trigger is a user's key of the schedule's queue", () => {
    start({ maxIdempotencyKeys: 1, maxUserKeys: 3 });
    const spec = aScheduleSpec({ timing: ON_REQUEST_TIMING, overlap: 'allowAll', job: aSpec({ queue: 'deploys' }) });
    driver.command({ type: 'setSchedule', scheduleId: 'deploy', spec, paused: false });
    const trigger: Command = { type: 'triggerSchedule', scheduleId: 'deploy', idempotencyKey: 'v1' };
    const first = driver.command(trigger);
    flood(MARKED, 5, 'deploys');
    flood('busy', 5, 'busy', 7 * DAY_MS);
    expect(driver.command(trigger)).toEqual({ ...first, replayed: true });
  });

  it('below level 19, dropping a key is counted for its queue, and raises one alert that names the queue', () => {
    start({ maxUserKeys: 2 }, LEVEL_OF_DROPS);
    notifyOfCluster();
    flood('busy', 5, 'busy', 7 * DAY_MS);
    expect(drops()).toMatchObject([{ kind: 'user', queue: 'busy', count: 3, warnsUntilMs: driver.nowMs + DAY_MS }]);
    const subject = { trouble: 'cluster', kind: 'keys', id: 'busy' };
    expect(driver.machine.notifications.incidents()).toMatchObject([{ subject, count: 3 }]);
    expect(driver.machine.notifications.outbox()).toHaveLength(1);
  });

  it('the drops of at most a hundred queues are counted, and those of the latest', () => {
    start({ maxUserKeys: 1 }, LEVEL_OF_DROPS);
    driver.apply(...Array.from({ length: 120 }, (_, at) => driver.envelope(submission(`k${at}`, `q${at}`))));
    expect(drops()).toHaveLength(100);
    expect(drops().at(-1)?.queue).toBe('q118');
  });
});

describe("the room for users' idempotency keys", () => {
  it('is 5,000,000 keys by default, and follows the budget and the memory of the smallest voter', () => {
    start();
    expect(userPool()?.maxKeys).toBe(5_000_000);
    driver.command({ type: 'setBacklogBudget', budgetBytes: 8 * GIB });
    expect(userPool()?.maxKeys).toBe(10_000_000);
    const limitTo = (totalBytes: number, heapBytes: number) =>
      driver.command({ type: 'setMemoryLimits', limits: [{ memberId: 'c1', totalBytes, heapBytes }] });
    limitTo(GIB, GIB);
    expect(userPool()?.maxKeys).toBe(1_250_000);
    limitTo(8 * GIB, GIB / 8);
    expect(userPool()?.maxKeys).toBe(2_500_000);
  });

  it('takes nothing from the budget of the jobs', () => {
    start();
    driver.command(submission('', 'web'));
    const { usedBytes } = driver.machine.backlog();
    driver.command(submission('k', 'web'));
    expect(driver.machine.backlog().usedBytes).toBe(2 * usedBytes);
  });

  it('shrinks by one key for each new key after the budget has fallen, below level 19', () => {
    start({}, LEVEL_OF_DROPS);
    flood('before', 20, 'web');
    driver.command({ type: 'setBacklogBudget', budgetBytes: 10_000 });
    expect(userPool()).toMatchObject({ keys: 20, maxKeys: 12 });
    flood('after', 3, 'web');
    expect(userPool()?.keys).toBe(17);
    flood('later', 10, 'web');
    expect(userPool()?.keys).toBe(12);
  });

  it('is given back by expired keys as time advances', () => {
    start();
    flood('k', 10, 'web', 1_000);
    driver.nowMs += 1_000;
    driver.command({ type: 'advanceTime' });
    expect(userPool()?.keys).toBe(0);
  });
});

describe('idempotency keys from before feature level 13', () => {
  it('last until they expire, through any flood and through a restore', () => {
    start({ maxIdempotencyKeys: 2, maxUserKeys: 2 }, 12);
    const earlier = [...flood('day', 2, 'web'), ...flood('hour', 2, 'web', HOUR_MS)];
    expect(driver.machine.idempotencyKeys.pools()).toEqual([]);
    driver.raiseLevel(LEVEL_OF_DROPS);
    const later = [...flood('user', 5, 'web').slice(-2), ...flood('generated', 5, 'web', HOUR_MS).slice(-2)];
    const { machine, options } = driver;
    const restored = restoreJobsStateMachine(options, machine.appliedSlot, machine.records(), machine.stateHash());
    expect([...earlier, ...later].filter((key) => !restored.knowsKey(key))).toEqual([]);
    expect(driver.command(submission('hour0', 'web'))).toMatchObject({ replayed: true });
    driver.nowMs += HOUR_MS;
    expect(driver.command(submission('hour0', 'web'))).toMatchObject({ replayed: false });
    expect(driver.command(submission('day0', 'web'))).toMatchObject({ replayed: true });
    expect(driver.replayed().stateHash()).toBe(machine.stateHash());
  });
});
