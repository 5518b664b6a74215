import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { attemptDirectory, dataDirectory, guardSocketPath, readJsonFile } from '../shared/storage/data-directory.js';
import { hostClock } from '../shared/platform/platform.js';
import { isSameProcess, processIdentity } from '../shared/platform/process-table.js';
import {
  bundleEntry,
  cleanUp,
  eventually,
  exitOf,
  fileText,
  isGroupAlive,
  startEntry,
  temporaryFolder,
  TOO_SLOW,
  withEnoughTime,
} from '../shared/platform/process.spec-support.js';
import { readTimes } from '../shared/output/log-times.js';
import { listSegments, readStream } from '../shared/output/segments.js';
import {
  outputOf,
  shellOrder,
  startGuard,
  startImpatientGuard,
  TestAgent,
  type RunningGuard,
} from './guard.spec-support.js';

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

const isRoot = process.getuid?.() === 0;

describe('an exec attempt under the guard', () => {
  test('exit status 0 is success and anything else a failure with that status', async () => {
    const good = shellOrder('good', 'exit 0');
    const bad = shellOrder('bad', 'exit 7');
    agent.start(good);
    agent.start(bad);
    expect(await agent.ended(good.key)).toMatchObject({ outcome: 'succeeded', exitCode: 0, signal: '', message: '' });
    expect(await agent.ended(bad.key)).toMatchObject({ outcome: 'failed', exitCode: 7, signal: '' });
  });

  test('an ending is on disk before it is reported', async () => {
    const order = shellOrder('kept', 'exit 3');
    agent.start(order);
    const ending = await agent.ended(order.key);
    expect(readJsonFile(attemptDirectory(dataDirectory(guard.data), order.key).endedFile)).toEqual(ending);
  });

  test('a process that a signal ended has failed by that signal', async () => {
    const order = shellOrder('signalled', 'kill -SEGV $$');
    agent.start(order);
    expect(await agent.ended(order.key)).toMatchObject({ outcome: 'failed', exitCode: null, signal: 'SIGSEGV' });
  });

  test('a command killed by SIGTERM has failed if the guard received no SIGTERM itself', async () => {
    const order = shellOrder('terminated', 'kill -TERM $$');
    agent.start(order);
    const ending = await agent.ended(order.key);
    expect(ending).toMatchObject({ outcome: 'failed', signal: 'SIGTERM' });
    // When a job dies of SIGTERM, the process that runs jobs (the guard) waits 2 s before reporting that, in case it is
    // about to get a SIGTERM too. The job's recorded finish time must not include this wait.
    expect(Date.now() - ending.finishedAtMs).toBeGreaterThan(1_900);
  });

  test('both output streams come apart, byte for byte', async () => {
    const order = shellOrder('streams', 'echo out; echo err >&2; printf "no newline"');
    agent.start(order);
    await agent.ended(order.key);
    expect(outputOf(guard.data, order, 'stdout')).toBe('out\nno newline');
    expect(outputOf(guard.data, order, 'stderr')).toBe('err\n');
  });

  test('stdin, stdout and stderr can be opened by name', async () => {
    const stdin = Buffer.from('from stdin\n').toString('base64');
    const order = shellOrder('by-name', 'cat /dev/stdin > /dev/stdout; echo oops > /dev/stderr', { stdin });
    agent.start(order);
    expect(await agent.ended(order.key)).toMatchObject({ outcome: 'succeeded' });
    expect(outputOf(guard.data, order, 'stdout')).toBe('from stdin\n');
    expect(outputOf(guard.data, order, 'stderr')).toBe('oops\n');
  });

  test('the task adds to the environment, and the attempt’s own variables win', async () => {
    const order = shellOrder('env', 'echo $COLOUR $SYNOD_JOB_ID $SYNOD_ATTEMPT $SYNOD_FENCING_TOKEN $SYNOD_WORKER_ID', {
      env: { COLOUR: 'blue', SYNOD_JOB_ID: 'forged' },
    });
    agent.start(order);
    await agent.ended(order.key);
    expect(outputOf(guard.data, order, 'stdout')).toBe('blue env 1 281474976710657 w1\n');
  });

  test('the working directory is the attempt’s own unless the task names one', async () => {
    const own = shellOrder('own-cwd', 'pwd');
    const named = shellOrder('named-cwd', 'pwd', { cwd: '/usr' });
    agent.start(own);
    agent.start(named);
    await Promise.all([agent.ended(own.key), agent.ended(named.key)]);
    expect(outputOf(guard.data, own, 'stdout')).toBe(`${attemptDirectory(dataDirectory(guard.data), own.key).work}\n`);
    expect(outputOf(guard.data, named, 'stdout')).toBe('/usr\n');
  });

  (isRoot ? test : test.skip)(
    'a named user runs it, with that user’s home and a directory it may write to',
    async () => {
      const script = 'id -un; echo $HOME $USER; echo by name > /dev/stderr; cat /dev/stdin; cat < /proc/self/fd/0';
      const stdin = Buffer.from('input\n').toString('base64');
      const order = shellOrder('as-user', script, { user: 'nobody', cwd: '/', stdin });
      agent.start(order);
      expect(await agent.ended(order.key)).toMatchObject({ outcome: 'succeeded' });
      expect(outputOf(guard.data, order, 'stdout')).toMatch(/^nobody\n\S+ nobody\ninput\ninput\n$/);
    },
  );

  test('a command that cannot be started fails with the status that a shell would give', async () => {
    const folder = temporaryFolder();
    const plain = join(folder, 'plain');
    writeFileSync(plain, 'text', { mode: 0o644 });
    const orders = [
      shellOrder('no-command', '', { command: 'synod-no-such-command', args: [] }),
      shellOrder('no-permission', '', { command: plain, args: [] }),
      shellOrder('no-cwd', 'true', { cwd: join(folder, 'missing') }),
      shellOrder('no-user', 'true', { user: 'synod-no-such-user' }),
      shellOrder('null-byte', '', { args: ['-c', 'a\0b'] }),
    ];
    for (const order of orders) agent.start(order);
    const endings = await Promise.all(orders.map((order) => agent.ended(order.key)));
    expect(endings.map((it) => it.outcome)).toEqual(orders.map(() => 'failed'));
    expect(endings.map((it) => it.exitCode)).toEqual([127, 126, 126, 126, 126]);
    expect(endings[0]?.message).toContain('synod-no-such-command');
    expect(endings[2]?.message).toContain('missing');
  });

  test.each([
    [
      'with the Windows line endings',
      '#!/bin/sh\r\necho hello\r\n',
      String.raw`"/bin/sh\r", which is not there; the file has`,
    ],
    ['for an interpreter that isn’t there', '#! /opt/no such/perl -w\n', '"/opt/no", which is not there'],
  ])('a script %s names what it lacks', async (name, text, expected) => {
    const command = join(temporaryFolder(), 'script');
    writeFileSync(command, text, { mode: 0o755 });
    const order = shellOrder(`script-${text.length}`, '', { command, args: [] });
    agent.start(order);
    const { outcome, exitCode, message } = await agent.ended(order.key);
    expect([outcome, exitCode, message]).toEqual(['failed', 127, expect.stringContaining(expected)]);
  });

  test('a script without a #! line is run by the shell', async () => {
    const command = join(temporaryFolder(), 'script');
    writeFileSync(command, 'echo hello\n', { mode: 0o755 });
    const order = shellOrder('plain-script', '', { command, args: [] });
    agent.start(order);
    expect(await agent.ended(order.key)).toMatchObject({ outcome: 'succeeded' });
    expect(outputOf(guard.data, order, 'stdout')).toBe('hello\n');
  });

  test('an order that is repeated starts nothing', async () => {
    const order = shellOrder('once', 'echo ran');
    agent.start(order);
    agent.start(order);
    await agent.ended(order.key);
    agent.start(order);
    const next = shellOrder('behind-once', 'true');
    agent.start(next);
    await agent.ended(next.key);
    expect(outputOf(guard.data, order, 'stdout')).toBe('ran\n');
    expect(agent.messages.filter((it) => it.type === 'ended' && it.key === order.key)).toHaveLength(1);
  });
});

describe('ending an attempt', () => {
  const TRAP = 'trap "" TERM; sh -c \'trap "" TERM; echo child; sleep 600\' & echo ready; sleep 600; wait';
  /** A shell command that waits until a child process has created the file `up` in the working directory. */
  const UNTIL_UP = 'until [ -e up ]; do sleep 0.01; done';

  test('a time-out ends a command that ignores SIGTERM, its children too', () =>
    withEnoughTime(300, async (timeoutMs, round) => {
      const order = shellOrder(`timed-out-${round}`, `(sleep 600 & wait) & ${TRAP}`, { timeoutMs, killGraceMs: 200 });
      agent.start(order);
      const { pid } = await agent.started(order.key);
      const ending = await agent.ended(order.key);
      const output = outputOf(guard.data, order, 'stdout');
      if (!output.includes('ready') || !output.includes('child')) return TOO_SLOW;
      expect(ending).toMatchObject({ outcome: 'timedOut', signal: 'SIGKILL', exitCode: null });
      expect(isGroupAlive(pid, true)).toBe(false);
      return undefined;
    }));

  test('a cancelled command may clean up within its grace, and is cancelled whatever its status', async () => {
    const order = shellOrder('cancelled', 'trap "echo cleaned; exit 0" TERM; echo up; while :; do sleep 0.05; done', {
      killGraceMs: HANG_LIMIT_MS,
    });
    agent.start(order);
    await eventually('the trap is set', () => outputOf(guard.data, order, 'stdout') !== '');
    agent.send({ type: 'stop', key: order.key, stop: { outcome: 'cancelled', message: 'by test', immediate: false } });
    expect(await agent.ended(order.key)).toMatchObject({ outcome: 'cancelled', message: 'by test', exitCode: 0 });
    expect(outputOf(guard.data, order, 'stdout')).toBe('up\ncleaned\n');
  });

  test('an attempt has ended only when the children that its command left behind are gone', async () => {
    const child = `sh -c 'trap "" TERM; : > up; exec sleep 600'`;
    const order = shellOrder('left-behind', `${child} & ${UNTIL_UP}; exit 4`, { killGraceMs: 100 });
    agent.start(order);
    const { pid } = await agent.started(order.key);
    expect(await agent.ended(order.key)).toMatchObject({ outcome: 'failed', exitCode: 4 });
    expect(isGroupAlive(pid, true)).toBe(false);
  });

  test('a process that left the group and keeps the output open does not keep the attempt', async () => {
    const order = shellOrder('escaped', `setsid sh -c 'echo $$; : > up; exec sleep 600' & ${UNTIL_UP}; echo last`);
    agent.start(order);
    expect(await agent.ended(order.key)).toMatchObject({ outcome: 'succeeded' });
    const [escaped = '', last] = outputOf(guard.data, order, 'stdout').split('\n');
    expect(last).toBe('last');
    process.kill(Number(escaped), 'SIGKILL');
  });

  test('a lapsed lease kills the attempt at once as lost; a timely heartbeat keeps it running', async () => {
    const kept = shellOrder('lease-kept', TRAP, { leaseMs: 3_600_000 });
    const alone = shellOrder('lease-none', TRAP);
    for (const order of [kept, alone]) agent.start(order);
    const lapsed = await withEnoughTime(400, async (leaseMs, round) => {
      const lapsing = shellOrder(`lease-lapsing-${round}`, TRAP, { leaseMs });
      agent.start(lapsing);
      const ending = await agent.ended(lapsing.key);
      return ending.startedAtMs === null ? TOO_SLOW : ending;
    });
    expect(lapsed).toMatchObject({ outcome: 'lost', signal: 'SIGKILL' });
    agent.send({ type: 'heard', heardAtMs: hostClock.monotonicMs() });
    const probe = shellOrder('behind-lease', 'true');
    agent.start(probe);
    await agent.ended(probe.key);
    expect(agent.messages.some((it) => it.type === 'ended' && [kept.key, alone.key].includes(it.key))).toBe(false);
    for (const order of [kept, alone]) {
      agent.send({ type: 'stop', key: order.key, stop: { outcome: 'lost', message: '', immediate: true } });
      expect(await agent.ended(order.key)).toMatchObject({ outcome: 'lost' });
    }
  });
});

describe('a lease that lapsed', () => {
  test('is not revived by a later heartbeat, however late the guard checks', async () => {
    const lapsing = shellOrder('revived', 'sleep 600', { leaseMs: 3_600_000 });
    const kept = shellOrder('continuous', 'sleep 600', { leaseMs: 7_200_000 });
    agent.start(lapsing);
    agent.start(kept);
    await Promise.all([agent.started(lapsing.key), agent.started(kept.key)]);
    agent.send({ type: 'heard', heardAtMs: hostClock.monotonicMs() + 3_601_000 });
    expect(await agent.ended(lapsing.key)).toMatchObject({ outcome: 'lost', signal: 'SIGKILL' });
    expect(agent.messages.some((it) => it.type === 'ended' && it.key === kept.key)).toBe(false);
    agent.send({ type: 'stop', key: kept.key, stop: { outcome: 'lost', message: '', immediate: true } });
    await agent.ended(kept.key);
  });
});

describe('output beyond its bound', () => {
  test('only the newest output is kept, and its positions stay correct', async () => {
    const bounded = await startGuard(file, temporaryFolder(), { streamBytes: 1024 * 1024 });
    const writer = await TestAgent.connect(bounded.data);
    const order = shellOrder('chatty', 'head -c 30000000 /dev/zero | tr "\\0" x; printf END');
    writer.start(order);
    await writer.ended(order.key);
    const base = join(attemptDirectory(dataDirectory(bounded.data), order.key).root, 'stdout');
    const segments = listSegments(base);
    const bytes = segments.reduce((sum, it) => sum + statSync(it.path).size, 0);
    // An output file is closed only after the write that fills it, so each file may exceed its size limit by one write.
    expect(bytes).toBeLessThan(1024 * 1024 + 8 * 512 * 1024);
    expect((segments.at(-1)?.position ?? 0) + statSync(segments.at(-1)?.path ?? '').size).toBe(30_000_003);
    expect(outputOf(bounded.data, order, 'stdout').endsWith('xEND')).toBe(true);
    writer.send({ type: 'retire' });
    expect(await exitOf(bounded.process)).toMatchObject({ code: 0 });
  });
});

describe('times of output', () => {
  test('each chunk has its arrival time, and a dropped segment takes its times with it', async () => {
    const bounded = await startGuard(file, temporaryFolder(), { streamBytes: 256 * 1024 });
    const writer = await TestAgent.connect(bounded.data);
    const go = join(bounded.data, 'go');
    const gush = 'head -c 3000000 /dev/zero | tr "\\0" x';
    const order = shellOrder(
      'timed',
      `printf early; until [ -e ${go} ]; do sleep 0.01; done; printf late; ${gush}; printf END`,
    );
    const base = join(attemptDirectory(dataDirectory(bounded.data), order.key).root, 'stdout');
    const before = Date.now();
    writer.start(order);
    await eventually('the first part is there', () => readStream(base, 0, 100).data.length === 5);
    const between = Date.now();
    await eventually('time goes on', () => Date.now() > between);
    const [early] = readTimes(base, 0, 5, 10).times;
    expect(early?.position).toBe(0);
    expect(early?.timeMs).toBeGreaterThanOrEqual(before);
    expect(early?.timeMs).toBeLessThanOrEqual(between);
    writeFileSync(go, '');
    const { finishedAtMs } = await writer.ended(order.key);
    const end = 5 + 4 + 3_000_000 + 3;
    const last = readTimes(base, end - 3, 3, 10).times.at(-1);
    expect(last?.timeMs).toBeGreaterThan(between);
    expect(last?.timeMs).toBeLessThanOrEqual(finishedAtMs);
    const names = readdirSync(dirname(base)).filter((name) => name.endsWith('.arrivals'));
    expect(names.sort()).toEqual(
      listSegments(base)
        .map((it) => `${basename(it.path)}.arrivals`)
        .sort(),
    );
    writer.send({ type: 'retire' });
    expect(await exitOf(bounded.process)).toMatchObject({ code: 0 });
  });
});

describe('the guard without its agent', () => {
  test('an agent that returns in time finds running and ended attempts, and results stay until they are forgotten', async () => {
    const own = await startGuard(file, temporaryFolder(), { orphanGraceMs: 600_000 });
    const first = await TestAgent.connect(own.data, 1);
    const running = shellOrder('running', 'sleep 600');
    const over = shellOrder('over', 'exit 5');
    first.start(running);
    first.start(over);
    await first.started(running.key);
    await first.ended(over.key);
    first.socket.destroy();
    const second = await TestAgent.connect(own.data, 2);
    const { attempts } = await second.welcome();
    expect(attempts.map((it) => [it.key, it.ending?.exitCode])).toEqual([
      [running.key, undefined],
      [over.key, 5],
    ]);
    second.send({ type: 'forget', keys: [running.key, over.key] });
    const third = await TestAgent.connect(own.data, 3);
    expect((await third.welcome()).attempts.map((it) => it.key)).toEqual([running.key]);
    await eventually('the older agent is sent away', () => second.closed);
    const older = await TestAgent.connect(own.data, 2);
    await eventually('an older incarnation is refused', () => older.messages.some((it) => it.type === 'refused'));
    third.send({ type: 'retire' });
    expect(await third.ended(running.key)).toMatchObject({ outcome: 'lost' });
    expect(await exitOf(own.process)).toMatchObject({ code: 0 });
  });

  test('if no agent returns, it kills the attempts, keeps their endings and exits', async () => {
    const { guard: own, agent: only } = await startImpatientGuard(file);
    const order = shellOrder('orphan', 'trap "" TERM; sleep 600', { killGraceMs: 600_000 });
    only.start(order);
    const { pid } = await only.started(order.key);
    only.socket.destroy();
    await exitOf(own.process);
    expect(isGroupAlive(pid, true)).toBe(false);
    const { endedFile } = attemptDirectory(dataDirectory(own.data), order.key);
    expect(readJsonFile(endedFile)).toMatchObject({ outcome: 'lost', signal: 'SIGKILL' });
  });

  test('a second guard for a directory is refused, but a killed guard can be replaced', async () => {
    const own = await startGuard(file, temporaryFolder(), { orphanGraceMs: 600_000 });
    const second = startEntry(file, [`--data=${own.data}`]);
    expect(await exitOf(second)).toMatchObject({ code: 75 });
    const identity = processIdentity(own.process.pid ?? 0);
    own.process.kill('SIGKILL');
    await exitOf(own.process);
    expect(isSameProcess(own.process.pid ?? 0, identity)).toBe(false);
    const third = await startGuard(file, own.data, { orphanGraceMs: 0 });
    expect(await exitOf(third.process)).toMatchObject({ code: 0 });
  });

  test('its socket is the owner’s alone, also where the data directory is too deep for a socket', async () => {
    const data = join(temporaryFolder(), 'deep/'.repeat(30));
    mkdirSync(data, { recursive: true });
    const own = await startGuard(file, data);
    const path = guardSocketPath(dataDirectory(data));
    expect(Buffer.byteLength(path)).toBeLessThan(104);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(fileText(join(dataDirectory(data).guard, 'socket'))).toBe(`${path}\n`);
    const only = await TestAgent.connect(data);
    only.send({ type: 'retire' });
    expect(await exitOf(own.process)).toMatchObject({ code: 0 });
  });
});
