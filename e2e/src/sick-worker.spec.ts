import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Job } from '@synod/client';
import { LocalCluster, mountMissing, SmallDisk, SteadyLoad, until } from './index.js';
import { outageMs } from './harness/outage.js';

const DISK_MIB = 64;
/** How long the worker can't run jobs, each time. */
const SICK_MS = outageMs(2);
/** A run at full length has the machine for itself: only there times say something. */
const IS_MEASURED = process.env['SYNOD_E2E_OUTAGE_SECONDS'] !== undefined;
const JOBS_PER_SECOND = IS_MEASURED ? 50 : 10;
const BACK_WITHIN_MS = IS_MEASURED ? 10_000 : 60_000;
const LONGEST_WAIT_MS = IS_MEASURED ? 5_000 : 60_000;

const noMount = mountMissing();
if (noMount !== undefined) process.stderr.write(`skipped: a worker whose disk is full: ${noMount}\n`);

/** From its submission to the start of the attempt that counted. */
function waitMs({ submittedAtMs, attempts }: Job): number {
  return (attempts.at(-1)?.startedAtMs ?? 0) - submittedAtMs;
}

describe('cluster (3 coordinators, 3 workers) under load', () => {
  let cluster: LocalCluster;
  let disk: SmallDisk;
  let load: SteadyLoad | undefined;

  beforeAll(async () => {
    const argsOf = (id: string) => (id === 'w3' ? ['--labels', 'disk=small'] : []);
    cluster = await LocalCluster.create({ coordinators: 3, agents: 3, argsOf });
    disk = SmallDisk.mount(cluster.dataOf('w3'), DISK_MIB);
    await cluster.startAll();
  });

  afterAll(async () => {
    load?.abort();
    await cluster.process('w3').end('SIGTERM');
    disk.unmount();
    await cluster.stop();
  });

  function guardPid(): number {
    return (JSON.parse(readFileSync(join(cluster.dataOf('w3'), 'guard', 'guard.lock'), 'utf8')) as { pid: number }).pid;
  }

  /** By default of agent and guard of the worker, as whoever starts them may limit them. */
  function limitFiles(most: number, pids = [cluster.process('w3').pid, guardPid()]): void {
    for (const pid of pids) {
      execFileSync('prlimit', ['--pid', String(pid), `--nofile=${String(most)}:`]);
    }
  }

  const scheduling = async (wanted: string): Promise<string | undefined> => {
    const worker = await cluster.client.worker('w3');
    return worker.scheduling === wanted ? worker.schedulingReason : undefined;
  };

  /** Resolves when the worker has been sick for its time and takes work again; with what it said, and how long it took to come back. */
  async function fallIll(begin: () => void, end: () => void): Promise<{ reason: string; backAfterMs: number }> {
    begin();
    const reason = await until('the worker to say that it is sick', () => scheduling('draining'));
    await pause(SICK_MS);
    end();
    const since = performance.now();
    await until('the worker to take work again', () => scheduling('active'), BACK_WITHIN_MS);
    const backAfterMs = performance.now() - since;
    return { reason, backAfterMs };
  }

  (noMount === undefined ? it : it.skip)(
    'one worker without room on its disk, then without files: no job fails or waits for it, and it comes back by itself',
    async () => {
      const spec = { exec: { command: 'true' } };
      load = new SteadyLoad({ addresses: cluster.addresses, clients: 3, intervalMs: 1_000 / JOBS_PER_SECOND, spec });
      load.start();
      const full = await fallIll(
        () => disk.leaveFree(0),
        () => disk.leaveFree(DISK_MIB * 2 ** 20),
      );
      expect(full.reason).toContain("can't run jobs: no space left in ");
      const without = await fallIll(
        () => limitFiles(5),
        () => limitFiles(1_000),
      );
      expect(without.reason).toMatch(/can't run jobs: .*EMFILE/);
      const backAtMs = Date.now();
      await until('work for it', async () => {
        // Of a second ago, so that it has run by now.
        const job = await cluster.client.get(load?.jobIds.at(-JOBS_PER_SECOND) ?? '');
        const attempt = job.attempts.at(-1);
        return attempt?.workerId === 'w3' && (attempt.startedAtMs ?? 0) > backAtMs ? true : undefined;
      });
      await load.stop();
      expect(load.failures).toEqual([]);
      const jobs: Job[] = [];
      for (const jobId of load.jobIds) jobs.push(await cluster.client.wait(jobId));
      const givenBack = jobs.filter(({ attempts }) => attempts.length > 1);
      const longestWaitMs = Math.max(0, ...givenBack.map(waitMs));
      const ofAllMs = Math.max(...jobs.map(waitMs));
      const figures = { jobs: jobs.length, givenBack: givenBack.length, longestWaitMs, ofAllMs, full, without };
      if (IS_MEASURED) process.stderr.write(`a sick worker: ${JSON.stringify(figures)}\n`);
      expect(jobs.filter(({ state }) => state !== 'succeeded')).toEqual([]);
      expect(figures.longestWaitMs).toBeLessThan(LONGEST_WAIT_MS);
    },
    120_000 + 2 * SICK_MS,
  );

  it.each([
    ['has succeeded', 'true', ['succeeded']],
    ['with a result, which cannot be read then, runs again', 'echo 7 > "$SYNOD_RESULT"', ['lost', 'succeeded']],
  ])('a command that ends well while its guard can open no file %s', async (_claim, last, states) => {
    const marks = mkdtempSync(join(cluster.directory, 'marks-'));
    const script = `touch ${marks}/began; until [ -e ${marks}/done ]; do sleep 0.05; done; ${last}`;
    const exec = { command: 'sh', args: ['-c', script] };
    const { jobId } = await cluster.client.submit({ exec, workerLabels: { disk: 'small' } });
    await until('the command to run', () => existsSync(join(marks, 'began')) || undefined);
    limitFiles(5, [guardPid()]);
    writeFileSync(join(marks, 'done'), '');
    const firstEnd = async () => (await cluster.client.get(jobId)).attempts[0]?.finishedAtMs;
    await until('its end', firstEnd).finally(() => limitFiles(1_000));
    const { attempts } = await cluster.client.wait(jobId);
    // In between, the worker may have given it back without starting it.
    expect([...new Set(attempts.map(({ state }) => state))]).toEqual(states);
    await until('the worker to take work again', () => scheduling('active'));
  });

  (noMount === undefined ? it : it.skip)('a disk fills while a job prints: the status says so, and why', async () => {
    const fill = `cat /dev/zero > ${join(disk.directory, 'filler')} 2> /dev/null`;
    const script = `echo first; until [ -s ../stdout.0 ]; do sleep 0.05; done; ${fill}; seq 100000`;
    const run = await cluster.cli(['run', '--worker-label', 'disk=small', '--', 'sh', '-c', script]);
    disk.leaveFree(DISK_MIB * 2 ** 20);
    expect(run.status).toBe(1);
    expect(run.stdout).toMatch(/^first\n/);
    expect(run.stderr).toContain('output before byte 588901 of stdout is no longer kept');
    const jobId = /job (\w+): a part of its stdout is lost \(ENOSPC/.exec(run.stderr)?.[1] ?? run.stderr;
    const { state, attempts } = await cluster.client.get(jobId);
    expect([state, attempts.map(({ errorType }) => errorType)]).toEqual(['succeeded', ['outputLost']]);
    expect(Buffer.from(attempts[0]?.stdoutTail ?? []).toString()).toMatch(/\n100000\n$/);
    expect((await cluster.client.lines(jobId, { limit: 1 })).lines).toMatchObject([{ text: 'first' }]);
    const textOf = async (query: string) =>
      (await fetch(`${cluster.httpOf('c1')}/v1/jobs/${jobId}/logs${query}`)).text();
    expect(await textOf('')).toBe(run.stdout);
    await expect(textOf('?lossless=true')).rejects.toThrow();
  });
});
