import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BOOT_ID } from '@synod/observability';
import { openSpool } from '@synod/storage';
import { processOf, ref } from '../assignments/agent-bench.spec-support.js';
import { createOutsideWorkDirectory } from '../../shared/execution/work-directory.js';
import { hostTimers, jsonLogger } from '../../shared/platform/platform.js';
import { isSameProcess, processIdentity } from '../../shared/platform/process-table.js';
import { endLater, eventually, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import {
  attemptDirectory,
  createDataDirectory,
  dataDirectory,
  writeAttemptRecord,
} from '../../shared/storage/data-directory.js';
import { AttemptSpool } from '../storage/spool-records.js';
import { endAll, startAgent, startCoordinator, stop } from './agent.spec-support.js';

afterAll(endAll);

test('after a power cut, attempts say that their host restarted and lose their temporary files, whichever records survived', async () => {
  const directory = dataDirectory(temporaryFolder());
  createDataDirectory(directory);
  const workParent = temporaryFolder();
  const filesOf = (jobId: string) => attemptDirectory(directory, `${jobId}.1`);
  for (const jobId of ['unspooled', 'empty', 'missing', 'unrecorded']) {
    for (const name of ['work', 'home', 'inputs']) mkdirSync(join(filesOf(jobId).root, name), { recursive: true });
    writeFileSync(join(createOutsideWorkDirectory(filesOf(jobId), workParent), 'draft'), 'half');
    for (const name of ['started.json', 'ended.json', 'container']) writeFileSync(join(filesOf(jobId).root, name), '');
  }
  rmSync(filesOf('missing').root, { recursive: true });
  mkdirSync(join(workParent, 'synod-job-of-another-agent'));
  mkdirSync(filesOf('finished').work, { recursive: true });
  writeAttemptRecord(filesOf('finished').endedFile, { outcome: 'succeeded' });

  // This process has both the pid and the start time of a command of the earlier boot.
  const { pid = 0 } = spawn('sleep', ['600'], { stdio: 'ignore', detached: true });
  endLater(pid);
  const identity = processIdentity(pid);
  const started = { ...processOf(ref('unspooled', 1)), pid, identity: identity.replace(BOOT_ID, 'earlier') };
  writeAttemptRecord(filesOf('unspooled').startedFile, started);
  const store = await openSpool({ directory: directory.root });
  const spool = new AttemptSpool(store, { log: jsonLogger(() => undefined), timers: hostTimers });
  for (const attempt of [ref('empty', 2), ref('missing', 3)]) {
    await spool.put(`${attempt.jobId}.1`, { ref: attempt, leaseMs: 0, bootId: 'earlier', report: undefined });
  }
  await spool.close();

  const coordinator = await startCoordinator();
  const agent = startAgent(directory.root, [coordinator.address], [`--work-dir=${workParent}`]);
  await agent.ready();
  for (const jobId of ['unspooled', 'empty', 'missing']) {
    const { end } = await coordinator.ended(jobId);
    expect(end).toMatchObject({ outcome: 'ATTEMPT_STATE_LOST', message: 'its host restarted' });
  }
  for (const jobId of ['unspooled', 'empty', 'unrecorded']) {
    const entries = () => readdirSync(filesOf(jobId).root, { withFileTypes: true });
    await eventually(`only the records of ${jobId} are left`, () => entries().every((entry) => entry.isFile()));
  }
  expect(readdirSync(workParent)).toEqual(['synod-job-of-another-agent']);
  expect(existsSync(filesOf('finished').work)).toBe(true);
  expect(isSameProcess(pid, identity)).toBe(true);
  await stop(agent);
});
