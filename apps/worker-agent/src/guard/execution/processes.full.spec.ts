import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StartOrder, StopOrder } from '../../shared/protocol/guard-protocol.js';
import { hostClock } from '../../shared/platform/platform.js';
import { isSameProcess, processIdentity } from '../../shared/platform/process-table.js';
import {
  bundleEntry,
  cleanUp,
  endLater,
  eventually,
  fileText,
  temporaryFolder,
  TOO_SLOW,
  withEnoughTime,
} from '../../shared/platform/process.spec-support.js';
import { outputOf, shellOrder, startGuard, TestAgent, type RunningGuard } from '../guard.spec-support.js';
import { attemptDirectory, dataDirectory } from '../../shared/storage/data-directory.js';

let file: string;
let guard: RunningGuard;
let agent: TestAgent;

beforeAll(async () => {
  file = bundleEntry('guard/main.ts', temporaryFolder(), 'guard.cjs');
  guard = await startGuard(file, temporaryFolder());
  agent = await TestAgent.connect(guard.data);
  await agent.welcome();
});

afterAll(cleanUp);

interface Sleeper {
  lives(): boolean;
}

/** Finds the process that {@link sleep} started. It runs until it is killed. */
async function sleeper(pidFile: string): Promise<Sleeper> {
  const pid = Number(await eventually('it sleeps', () => /^\d+\n/.exec(fileText(pidFile))?.[0]));
  const identity = processIdentity(pid);
  endLater(pid);
  return { lives: () => isSameProcess(pid, identity) };
}

/**
 * Starts an attempt whose timeout or lease is `limitMs`, and waits until its sleeping processes have written their pids
 * to `pidFiles`. Returns {@link TOO_SLOW} if the limit may have expired first.
 */
async function startSleepers(
  own: TestAgent,
  order: StartOrder,
  pidFiles: readonly string[],
  limitMs: number,
): Promise<Sleeper[] | typeof TOO_SLOW> {
  const startedMs = hostClock.monotonicMs();
  const isLate = (): boolean => hostClock.monotonicMs() >= startedMs + limitMs;
  own.start(order, startedMs);
  await eventually('all sleep, or the limit passes', () => isLate() || pidFiles.every((it) => fileText(it) !== ''));
  if (isLate()) return TOO_SLOW;
  const sleepers = await Promise.all(pidFiles.map(sleeper));
  return isLate() ? TOO_SLOW : sleepers;
}

/** A command that writes its pid to a file and ignores SIGTERM and SIGHUP. */
const sleep = (pidFile: string): string => `sh -c 'trap "" TERM HUP; echo $$ > ${pidFile}; while :; do sleep 1; done'`;

/** Ways for a script to move a process out of its process group, while it still belongs to the attempt. */
const ESCAPES: readonly (readonly [string, (command: string) => string])[] = [
  ['a group of its own, by timeout(1)', (it) => `timeout 600 ${it}`],
  ['a group of its own, by job control', (it) => `set -m; ${it} & wait`],
  ['a session of its own', (it) => `setsid ${it} & wait`],
  ['a session of its own, with parents that have gone', (it) => `(setsid sh -c '(${quoted(it)} &)' &); sleep 600`],
  ['a session of its own, without environment', (it) => `setsid env -i ${it} & wait`],
];

function quoted(text: string): string {
  return text.replaceAll("'", String.raw`'\''`);
}

const STOPS: readonly StopOrder[] = [
  { outcome: 'cancelled', message: '', immediate: false },
  { outcome: 'lost', message: '', immediate: true },
];

describe('an attempt that is ordered to end', () => {
  test.each(ESCAPES)('also kills a process in %s', async (name, escape) => {
    await Promise.all(
      STOPS.map(async (stop) => {
        const pidFile = join(temporaryFolder(), 'pid');
        const jobId = `${stop.outcome}-${ESCAPES.findIndex((it) => it[0] === name)}`;
        const order = shellOrder(jobId, escape(sleep(pidFile)), { killGraceMs: 100 });
        agent.start(order);
        const escaped = await sleeper(pidFile);
        agent.send({ type: 'stop', key: order.key, stop });
        expect(await agent.ended(order.key)).toMatchObject({ outcome: stop.outcome });
        expect(escaped.lives()).toBe(false);
      }),
    );
  });

  test('spares the processes of another attempt, even if its key has the same prefix', async () => {
    const [one, other] = ['one', 'other'].map((name) => join(temporaryFolder(), name)) as [string, string];
    const stopped = shellOrder('job1', `setsid ${sleep(one)} & wait`, { killGraceMs: 0 });
    const kept = { ...shellOrder('job1', `setsid ${sleep(other)} & wait`), key: 'job1.10', attempt: 10 };
    agent.start(stopped);
    agent.start(kept);
    const [gone, lives] = await Promise.all([sleeper(one), sleeper(other)]);
    agent.send({ type: 'stop', key: stopped.key, stop: { outcome: 'cancelled', message: '', immediate: false } });
    await agent.ended(stopped.key);
    expect([gone.lives(), lives.lives()]).toEqual([false, true]);
    agent.send({ type: 'stop', key: kept.key, stop: { outcome: 'cancelled', message: '', immediate: true } });
    await agent.ended(kept.key);
    expect(lives.lives()).toBe(false);
  });

  test('also kills a daemon when it times out', async () => {
    const { key, sleepers } = await withEnoughTime(1_000, async (timeoutMs, round) => {
      const pidFile = join(temporaryFolder(), 'pid');
      const order = shellOrder(`timed-out-${round}`, `setsid ${sleep(pidFile)} & wait`, { timeoutMs, killGraceMs: 0 });
      const started = await startSleepers(agent, order, [pidFile], timeoutMs);
      return started === TOO_SLOW ? TOO_SLOW : { key: order.key, sleepers: started };
    });
    expect(await agent.ended(key)).toMatchObject({ outcome: 'timedOut' });
    expect(sleepers.map((it) => it.lives())).toEqual([false]);
  });
});

describe('an attempt whose command ended', () => {
  test('has ended, though a daemon in a session of its own lives on', async () => {
    const pidFile = join(temporaryFolder(), 'pid');
    const order = shellOrder('service', `setsid ${sleep(pidFile)} & until [ -s ${pidFile} ]; do sleep 0.01; done`);
    agent.start(order);
    const daemon = await sleeper(pidFile);
    expect(await agent.ended(order.key)).toMatchObject({ outcome: 'succeeded' });
    expect(daemon.lives()).toBe(true);
  });

  test('leaves no process in its own session, in any process group', async () => {
    const pidFile = join(temporaryFolder(), 'pid');
    const script = `set -m; ${sleep(pidFile)} & until [ -s ${pidFile} ]; do sleep 0.01; done; exit 3`;
    const order = shellOrder('job-control', script, { killGraceMs: 100 });
    agent.start(order);
    const left = await sleeper(pidFile);
    expect(await agent.ended(order.key)).toMatchObject({ outcome: 'failed', exitCode: 3 });
    expect(left.lives()).toBe(false);
  });

  test.each([
    ['now and then', 'echo tick; sleep 0.02'],
    ['without a pause', 'echo tick'],
  ])('neither waits for nor kills a daemon that writes %s', async (name, step) => {
    const [pidFile, go, done] = ['pid', 'go', 'done'].map((it) => join(temporaryFolder(), it)) as [
      string,
      string,
      string,
    ];
    const write = `echo $$ > ${pidFile}; until [ -e ${go} ]; do ${step}; done; echo more; echo more; echo > ${done}`;
    const script = `setsid sh -c '${write}' & until [ -s ${pidFile} ]; do sleep 0.01; done; echo last`;
    const order = shellOrder(`talks-${step.length}`, script);
    agent.start(order);
    const daemon = await sleeper(pidFile);
    expect(await agent.ended(order.key)).toMatchObject({ outcome: 'succeeded' });
    expect(outputOf(guard.data, order, 'stdout')).toContain('last\n');
    expect(daemon.lives()).toBe(true);
    writeFileSync(go, '');
    await eventually(`it has written on after it wrote ${name}`, () => existsSync(done));
  });
});

describe('a lease that lapses while the guard can’t enforce it', () => {
  const leased = (own: TestAgent, jobId: string): Promise<{ key: string; sleepers: readonly Sleeper[] }> =>
    withEnoughTime(2_000, async (leaseMs, round) => {
      const files = ['in-group', 'timeout', 'daemon'].map((name) => join(temporaryFolder(), name));
      const [inGroup = '', timeout = '', daemon = ''] = files.map(sleep);
      const script = `${inGroup} & timeout 600 ${timeout} & setsid ${daemon} & wait`;
      const order = shellOrder(`${jobId}-${round}`, script, { leaseMs });
      const sleepers = await startSleepers(own, order, files, leaseMs);
      return sleepers === TOO_SLOW ? TOO_SLOW : { key: order.key, sleepers };
    });

  test('ends the attempt while its guard is frozen, and the guard reports that when it resumes', async () => {
    const unleased = join(temporaryFolder(), 'pid');
    const left = shellOrder('unleased', `setsid ${sleep(unleased)} & wait`);
    agent.start(left);
    const other = await sleeper(unleased);
    const { key, sleepers } = await leased(agent, 'frozen');
    guard.process.kill('SIGSTOP');
    await eventually('all are gone', () => sleepers.every((it) => !it.lives()));
    guard.process.kill('SIGCONT');
    expect(await agent.ended(key)).toMatchObject({ outcome: 'lost', message: 'its worker lease lapsed' });
    expect(other.lives()).toBe(true);
    agent.send({ type: 'stop', key: left.key, stop: { outcome: 'cancelled', message: '', immediate: true } });
    await agent.ended(left.key);
  });

  test('ends the attempt when its guard was killed and no agent follows', async () => {
    const own = await startGuard(file, temporaryFolder());
    const { sleepers } = await leased(await TestAgent.connect(own.data), 'orphaned');
    own.process.kill('SIGKILL');
    await eventually('all are gone', () => sleepers.every((it) => !it.lives()));
  });

  test('ends the attempt when its guard died the moment the command began', async () => {
    const sleepers = await withEnoughTime(3_000, async (leaseMs) => {
      const own = await startGuard(file, temporaryFolder());
      const pidFile = join(temporaryFolder(), 'pid');
      const script = `kill -9 ${String(own.process.pid)}; ${sleep(pidFile)} & wait`;
      const order = shellOrder('sudden', script, { leaseMs });
      return startSleepers(await TestAgent.connect(own.data), order, [pidFile], leaseMs);
    });
    await eventually('it is gone', () => sleepers.every((it) => !it.lives()));
  });
});

test('a command can find its attempt’s directory', async () => {
  const order = shellOrder('directory', 'pwd; echo $SYNOD_ATTEMPT_DIR');
  agent.start(order);
  await agent.ended(order.key);
  const [work, directory] = outputOf(guard.data, order, 'stdout').split('\n');
  expect(work).toBe(`${directory}work`);
  expect(readFileSync(`${directory}started.json`, 'utf8')).toContain(order.key);
});

test('an attempt that runs again after a restore has no ended.json, which would hide it from the watchdog', async () => {
  const order = shellOrder('restored', '[ ! -e "${SYNOD_ATTEMPT_DIR}ended.json" ]');
  const { root, endedFile } = attemptDirectory(dataDirectory(guard.data), order.key);
  mkdirSync(root);
  writeFileSync(endedFile, '{}');
  agent.start(order);
  expect(await agent.ended(order.key)).toMatchObject({ outcome: 'succeeded' });
});
