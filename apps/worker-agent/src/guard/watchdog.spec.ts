import { spawn } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from '@synod/base';
import { hostClock } from '../platform/platform.js';
import { processIdentity } from '../platform/process-table.js';
import { cleanUp, endLater, eventually, exitOf, temporaryFolder } from '../platform/process.spec-support.js';
import { Watchdog } from './watchdog.js';

afterAll(cleanUp);

test('a watchdog that could not be started is started with the next heartbeat', async () => {
  const folder = temporaryFolder();
  const warnings: string[] = [];
  const silent = (): void => undefined;
  const log: Logger = {
    debug: silent,
    info: silent,
    error: silent,
    child: () => log,
    warn: (_fields, message) => void warnings.push(message),
  };
  const command = spawn('sleep', ['600'], { stdio: 'ignore', detached: true });
  const { pid = 0 } = command;
  endLater(pid);
  const attempt = { key: 'job.1', jobId: 'job', attempt: 1, fencingToken: '1', leaseMs: 1_000, startedAtMs: 0 };
  const lapsed = {
    process: { ...attempt, pid, identity: processIdentity(pid) },
    untilMs: hostClock.monotonicMs() - 1_000,
    root: join(folder, 'job.1'),
  };
  const shell = join(folder, 'sh');
  const watchdog = new Watchdog(folder, { log }, shell);
  watchdog.watch([lapsed]);
  await eventually('it does not start', () => warnings.length > 0);
  symlinkSync('/bin/sh', shell);
  watchdog.watch([lapsed]);
  expect(await exitOf(command)).toEqual({ code: null, signal: 'SIGKILL' });
  watchdog.stop();
});
