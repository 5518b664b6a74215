import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as turnOfEventLoop } from 'node:timers/promises';
import type { Logger } from '@synod/base';
import { HANG_LIMIT_MS, VirtualClock } from '@synod/testkit';
import { ContainerRecord } from '../shared/containers/container-record.js';
import { FakeEngine } from '../shared/containers/fake-engine.spec-support.js';
import { hostClock } from '../shared/platform/platform.js';
import { processIdentity } from '../shared/platform/process-table.js';
import {
  cleanUp,
  endLater,
  eventually,
  exitOf,
  fileText,
  temporaryFolder,
} from '../shared/platform/process.spec-support.js';
import { Watchdog } from './watchdog.js';

const watchdogs: Watchdog[] = [];

afterAll(() => {
  for (const watchdog of watchdogs) watchdog.stop();
  cleanUp();
});

/** Creates a watchdog whose timers run only when the test advances them. */
function setUp(shell?: string, folder = temporaryFolder()) {
  const timers = new VirtualClock();
  const warnings: string[] = [];
  const silent = (): void => undefined;
  const log: Logger = {
    debug: silent,
    info: silent,
    error: silent,
    child: () => log,
    warn: (_fields, message) => void warnings.push(message),
  };
  const watchdog = new Watchdog(folder, { log, timers }, shell);
  watchdogs.push(watchdog);
  return { folder, timers, warnings, watchdog, table: join(folder, `leases.${process.pid}`) };
}

/** Starts a command, and returns it with a lease that lapses in `leftMs`. */
function leasedCommand(folder: string, jobId: string, leftMs: number) {
  const command = spawn('sleep', ['600'], { stdio: 'ignore', detached: true });
  const { pid = 0 } = command;
  endLater(pid);
  const attempt = { key: `${jobId}.1`, jobId, attempt: 1, fencingToken: '1', leaseMs: 1_000, startedAtMs: 0 };
  const lease = {
    process: { ...attempt, pid, identity: processIdentity(pid) },
    untilMs: hostClock.monotonicMs() + leftMs,
    root: join(folder, attempt.key),
  };
  return { command, lease };
}

test('a watchdog that could not be started is started with the next heartbeat', async () => {
  const shell = join(temporaryFolder(), 'sh');
  const { folder, warnings, watchdog } = setUp(shell);
  const { command, lease } = leasedCommand(folder, 'job', -1_000);
  watchdog.watch([lease]);
  await eventually('it does not start', () => warnings.length > 0);
  symlinkSync('/bin/sh', shell);
  watchdog.watch([lease]);
  expect(await exitOf(command)).toEqual({ code: null, signal: 'SIGKILL' });
});

test('a command that has just started is killed by its pid, without a rewrite of the deadlines', async () => {
  const { folder, watchdog, table } = setUp();
  const { command, lease } = leasedCommand(folder, 'job', -1_000);
  watchdog.add({ ...lease, process: null });
  const { ino } = statSync(table);
  watchdog.watch([lease]);
  expect(await exitOf(command)).toEqual({ code: null, signal: 'SIGKILL' });
  expect(statSync(table).ino).toBe(ino);
});

test('an extended lease replaces the earlier deadline without delay', async () => {
  const { folder, watchdog, table } = setUp();
  const { lease } = leasedCommand(folder, 'job', HANG_LIMIT_MS);
  watchdog.add(lease);
  const earlierLine = fileText(table);
  watchdog.watch([{ ...lease, untilMs: lease.untilMs + 1_000 }]);
  await turnOfEventLoop();
  expect(fileText(table)).toContain(lease.root);
  expect(fileText(table)).not.toContain(earlierLine);
});

test('the line of an ended attempt is removed later', () => {
  const { folder, timers, watchdog, table } = setUp();
  const { lease } = leasedCommand(folder, 'job', HANG_LIMIT_MS);
  watchdog.add(lease);
  watchdog.watch([]);
  expect(fileText(table)).toContain(lease.root);
  timers.step();
  expect(fileText(table)).toBe('');
});

test('what an ended attempt left running is spared, even if its line was never removed', async () => {
  const { folder, watchdog } = setUp();
  const ended = leasedCommand(folder, 'has ended', -1_000);
  const running = leasedCommand(folder, 'running', -1_000);
  mkdirSync(ended.lease.root);
  writeFileSync(join(ended.lease.root, 'ended.json'), '{}');
  // The watchdog handles the lines in order, so it has passed the first attempt when it kills the second.
  watchdog.add(ended.lease);
  watchdog.add(running.lease);
  expect(await exitOf(running.command)).toEqual({ code: null, signal: 'SIGKILL' });
  ended.command.kill('SIGTERM');
  expect(await exitOf(ended.command)).toEqual({ code: null, signal: 'SIGTERM' });
});

test('a lapsed container loses its lease directory, and is removed although the first removal fails', async () => {
  const { folder, watchdog } = setUp();
  const engine = new FakeEngine();
  engine.write('state', 'running');
  engine.before('rm', '[ -e tried ] || { : > tried; exit 1; }');
  const { command, lease } = leasedCommand(folder, 'job', -1_000);
  mkdirSync(lease.root);
  const record = ContainerRecord.create(lease.root, 'synod-job-1', { kind: 'podman', path: engine.path });
  watchdog.watch([lease]);
  expect(await exitOf(command)).toEqual({ code: null, signal: 'SIGKILL' });
  await eventually('the container is removed', () => !engine.hasContainer);
  expect(existsSync(record.leaseDirectory)).toBe(false);
});

test('a watchdog ignores the leases that a guard with the same pid left in an earlier boot', async () => {
  const folder = temporaryFolder();
  const bystander = leasedCommand(folder, 'bystander', 0);
  const { pid, identity } = bystander.lease.process;
  writeFileSync(join(folder, `leases.${process.pid}`), `1 ${pid} ${identity.split('/')[1]} - MARK=${folder}/\n`);
  const { command, lease } = leasedCommand(folder, 'job', -1_000);
  setUp(undefined, folder).watchdog.add(lease);
  await exitOf(command);
  bystander.command.kill('SIGTERM');
  expect((await exitOf(bystander.command)).signal).toBe('SIGTERM');
});
