import { existsSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Job } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { guardPidOf, limitOpenFiles, LocalCluster, mountMissing, SmallDisk, SteadyLoad, until } from '../index.js';
import { outageMs } from '../harness/outage.js';

const DISK_MIB = 64;
/** How long the worker stays unable to run jobs in each test. */
const FAULT_MS = outageMs(2);
const LOAD_INTERVAL_MS = 100;

const noMount = mountMissing();
if (noMount !== undefined) process.stderr.write(`skipped: a worker whose disk is full: ${noMount}\n`);

/**
 * These tests check only outcomes. How long jobs wait, and how soon the worker recovers, is measured by `npm run bench
 * -- recovery`.
 */
describe('cluster (1 coordinator, 3 workers) under load', () => {
  let cluster: LocalCluster;
  let disk: SmallDisk;
  let load: SteadyLoad | undefined;

  beforeAll(async () => {
    const argsOf = (id: string) => (id === 'w3' ? ['--labels', 'disk=small'] : []);
    cluster = await LocalCluster.create({ coordinators: 1, agents: 3, argsOf });
    disk = SmallDisk.mount(cluster.dataOf('w3'), DISK_MIB);
    await cluster.startAll();
  });

  afterAll(async () => {
    load?.abort();
    await cluster.process('w3').end('SIGTERM');
    disk.unmount();
    await cluster.stop();
  });

  /** Limits the number of open files for the agent w3 and for its guard, the helper process that runs its jobs. */
  function limitFiles(most: number): void {
    limitOpenFiles([cluster.process('w3').pid, guardPidOf(cluster, 'w3')], most);
  }

  const scheduling = async (wanted: string): Promise<string | undefined> => {
    const worker = await cluster.client.worker('w3');
    return worker.scheduling === wanted ? worker.schedulingReason : undefined;
  };

  /**
   * Waits until all jobs that the background load has successfully submitted so far have finished, and returns them.
   */
  async function endedJobs(): Promise<Job[]> {
    const jobIds = load?.jobIds.slice() ?? [];
    const jobs: Job[] = [];
    for (const jobId of jobIds) jobs.push(await cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS }));
    return jobs;
  }

  /**
   * Makes the worker unhealthy by calling `begin`, and later repairs it by calling `end`. Waits until the worker
   * accepts jobs again. Returns the reason that the worker gave for being unhealthy.
   */
  async function withFault(begin: () => void, end: () => void): Promise<string> {
    begin();
    const reason = await until('the worker to say that it is sick', () => scheduling('draining'));
    await pause(FAULT_MS);
    // No job waits for the worker to recover: all of them finish while it is still unhealthy.
    await endedJobs();
    end();
    await until('the worker to take work again', () => scheduling('active'));
    return reason;
  }

  (noMount === undefined ? it : it.skip)(
    'one worker without room on its disk, then without files: no job fails or waits for it, and it comes back by itself',
    async () => {
      const spec = { exec: { command: 'true' } };
      load = new SteadyLoad({ addresses: cluster.addresses, clients: 3, intervalMs: LOAD_INTERVAL_MS, spec });
      load.start();
      const full = await withFault(
        () => disk.leaveFree(0),
        () => disk.leaveFree(DISK_MIB * 2 ** 20),
      );
      expect(full).toContain("can't run jobs: no space left in ");
      const without = await withFault(
        () => limitFiles(5),
        () => limitFiles(1_000),
      );
      expect(without).toMatch(/can't run jobs: .*EMFILE/);
      let next = load.jobIds.length;
      await until('a new job to run on the worker', async () => {
        const jobId = load?.jobIds[next];
        if (jobId === undefined) return undefined;
        next += 1;
        return (await cluster.client.wait(jobId)).attempts.at(-1)?.workerId === 'w3' || undefined;
      });
      await load.stop();
      expect(load.failures).toEqual([]);
      expect((await endedJobs()).filter(({ state }) => state !== 'succeeded')).toEqual([]);
    },
  );

  it.each([
    ['has succeeded', 'true', ['succeeded']],
    ['with a result, which cannot be read then, runs again', 'echo 7 > "$SYNOD_RESULT"', ['lost', 'succeeded']],
  ])('a command that succeeds while its guard can open no file %s', async (_claim, last, states) => {
    const marks = mkdtempSync(join(cluster.directory, 'marks-'));
    const script = `touch ${marks}/began; until [ -e ${marks}/done ]; do sleep 0.05; done; ${last}`;
    const exec = { command: 'sh', args: ['-c', script] };
    const { jobId } = await cluster.client.submit({ exec, workerLabels: { disk: 'small' } });
    await until('the command to run', () => existsSync(join(marks, 'began')) || undefined);
    limitOpenFiles([guardPidOf(cluster, 'w3')], 5);
    writeFileSync(join(marks, 'done'), '');
    const firstEnd = async () => (await cluster.client.get(jobId)).attempts[0]?.finishedAtMs;
    await until('its end', firstEnd).finally(() => limitFiles(1_000));
    const { attempts } = await cluster.client.wait(jobId);
    // Ignore duplicate attempt states. An unhealthy worker may return the job to the cluster unstarted any number of
    // times, and each time adds another attempt with the same state.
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
    expect(await textOf('?lossless=false')).toBe(run.stdout);
    await expect(textOf('')).rejects.toThrow();
    await expect(textOf('?lossless=true')).rejects.toThrow();
  });

  (noMount === undefined ? it : it.skip)(
    "a job's output stops at the disk's reserve, and the worker deletes it to take work again",
    async () => {
      const run = async (script: string) => {
        const spec = { exec: { command: 'sh', args: ['-c', script] }, workerLabels: { disk: 'small' } };
        const { jobId } = await cluster.client.submit(spec);
        return cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });
      };
      // With half of the disk taken, the output reaches the reserve before its own size limit.
      disk.leaveFree((DISK_MIB / 2) * 2 ** 20);
      // The job fails unless a twentieth of its disk is still free after its output.
      const noisy = await run('head -c 34000000 /dev/zero; test $(($(stat -f -c "20 * %a - %b" .))) -gt 0');
      expect(noisy).toMatchObject({ state: 'succeeded', attempts: [{ errorType: 'outputLost' }] });
      await until('the output to be deleted', () =>
        Promise.resolve(disk.freeBytes > (DISK_MIB / 4) * 2 ** 20 || undefined),
      );
      expect(await run('true')).toMatchObject({ state: 'succeeded' });
    },
  );
});
