import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Job } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster, SteadyLoad, until, untilPasses } from '../index.js';
import { earlierApps, featureLevels, KEEP_JOBS, restartAgent, restartCoordinator } from '../harness/earlier.js';
import { LoadUnderTest, NO_VIOLATIONS } from '../harness/load-under-test.js';

/**
 * The old version of Synod that the test upgrades from. It is the last commit that supports only feature level 4, at
 * which coordinators can't be added or removed.
 */
const EARLIER = { commit: '36e27f632163afde58e6d72c967911425d500a36', featureLevel: 4 };

const earlier = earlierApps(EARLIER.commit);

(earlier === undefined ? describe.skip : describe)(
  'an upgrade of a cluster (3 coordinators, 2 agents) under load',
  () => {
    let cluster: LocalCluster;
    let commands: SteadyLoad | undefined;

    afterEach(async () => {
      commands?.abort();
      LoadUnderTest.abortAll();
      await cluster.stop();
    });

    it('process after process, and one step back: nothing is lost, ended or done twice, and then members can change', async () => {
      cluster = await LocalCluster.start({ coordinators: 3, joining: 1, agents: 0, apps: earlier });
      for (const id of ['w1', 'w2']) await cluster.startAgent(id, KEEP_JOBS);
      await cluster.workersOnline(2);
      const withSecret = cluster.client.submit({ exec: { command: 'true', secrets: { PASSWORD: 'db' } } });
      await expect(withSecret).rejects.toMatchObject({ facts: { reason: 'FEATURE_LEVEL_TOO_LOW' } });
      const done = join(cluster.directory, 'done');
      const running = await startLongJobs(done);
      const ran = join(cluster.directory, 'ran');
      // An agent may restart slowly. Its attempts must not count as lost meanwhile, or they would rightly run again.
      const spec = {
        exec: { command: 'sh', args: ['-c', `echo $SYNOD_JOB_ID >> ${ran}`] },
        lostAfterMs: HANG_LIMIT_MS,
      };
      commands = new SteadyLoad({ addresses: cluster.addresses, clients: 1, intervalMs: 500, spec });
      commands.start();
      const load = await LoadUnderTest.start(cluster, { intervalMs: 100 });
      await load.servesAgain();

      const last = await cluster.leader();
      const [first = '', second = ''] = cluster.coordinatorIds().filter((id) => id !== last);
      await restartCoordinator(cluster, first, undefined);
      await until('the earlier version to lead', async () => {
        return (await inviteAt(first)).includes('leads, and runs an earlier version') || undefined;
      });
      // Retry the transfer. It is refused until the target has been healthy for a moment, and on a busy machine the
      // leader can change again at any time.
      await until('the new version to lead', async () => {
        await cluster.client.transferLeadership(first);
        return (await inviteAt(first)).includes(`the cluster is at ${String(EARLIER.featureLevel)}`) || undefined;
      });
      await load.servesAgain();
      await restartCoordinator(cluster, first, earlier);
      await load.servesAgain();
      await restartCoordinator(cluster, first, undefined);
      await restartCoordinator(cluster, second, undefined);
      await load.servesAgain();
      expect(differentStates(await cluster.convergedHashes(3))).toEqual([]);
      await untilPasses('every member to report the earlier level', async () => {
        expect(await featureLevels(cluster)).toEqual([EARLIER.featureLevel]);
      });
      await restartCoordinator(cluster, last, undefined);
      await until(
        'the new feature level',
        async () => ((await featureLevels(cluster))[0] ?? 0) > EARLIER.featureLevel || undefined,
      );
      await restartAgent(cluster, 'w1', undefined);
      await restartAgent(cluster, 'w2', undefined);
      await restartAgent(cluster, 'w2', earlier);
      expect(errorsInLogs()).toEqual([]);

      // The cluster now runs at a feature level that the old version doesn't support. The old version must therefore
      // refuse to start, and must not damage the data directory when it tries. If the checkpoint happens to hold a
      // pack of waiting jobs, the old version stops at that record before it has read the feature level.
      await expect(restartCoordinator(cluster, last, earlier)).rejects.toThrow(
        /feature level \d+, and this program supports 4: run a newer version|format 3, which a newer version .* wrote/,
      );
      cluster.apps = undefined;
      await cluster.startCoordinator(last);
      await cluster.joinCoordinator('c4', last);
      await cluster.voters('c4', first, second);

      writeFileSync(done, '');
      expect((await endsOf(running)).map(summary)).toEqual(running.map(() => 'succeeded whole'));
      await commands.stop();
      await endsOf(commands.jobIds);
      expect(readFileSync(ran, 'utf8').trimEnd().split('\n').sort()).toEqual([...commands.jobIds].sort());
      expect(commands.failures).toEqual([]);
      expect(await load.finish(3)).toMatchObject(NO_VIOLATIONS);
    });

    /** Starts jobs that finish when the file `done` exists. Resolves when they are running on both agents. */
    async function startLongJobs(done: string): Promise<readonly string[]> {
      const exec = { command: 'sh', args: ['-c', `while [ ! -e ${done} ]; do sleep 0.5; done; echo whole`] };
      const spec = { exec, lostAfterMs: HANG_LIMIT_MS };
      const jobIds = await cluster.client.submitMany([spec, spec, spec, spec]);
      await until('all long jobs to run, on both agents', async () => {
        const jobs = await Promise.all(jobIds.map((jobId) => cluster.client.get(jobId)));
        const workers = new Set(jobs.map(({ attempts }) => attempts[0]?.workerId));
        return jobs.every(({ state }) => state === 'running') && workers.size === 2 ? true : undefined;
      });
      return jobIds;
    }

    /** Runs `cluster invite` at this coordinator and returns stderr, which explains a refusal. */
    async function inviteAt(id: string): Promise<string> {
      return (await cluster.cli(['cluster', 'invite'], { env: { SYNOD_ADDRESS: cluster.addressOf(id) } })).stderr;
    }

    function errorsInLogs(): string[] {
      const logs = join(cluster.directory, 'logs');
      const lines = readdirSync(logs).flatMap((name) => readFileSync(join(logs, name), 'utf8').split('\n'));
      return lines.filter((line) => line !== '' && !/^\{"level":"(info|warn)"/.test(line));
    }

    function endsOf(jobIds: readonly string[]): Promise<Job[]> {
      return Promise.all(jobIds.map((jobId) => cluster.client.wait(jobId)));
    }
  },
);

/**
 * Summarizes a job as its state followed by the stdout of each attempt. Including every attempt lets a test notice a
 * job that ran twice.
 */
function summary({ state, attempts }: Job): string {
  return [state, ...attempts.map(({ stdoutTail }) => Buffer.from(stdoutTail).toString().trim())].join(' ');
}

/**
 * Compares the coordinators' state hashes, and returns those that conflict. Each hash starts with the version of the
 * hash format. Two different hashes conflict only if they have the same version.
 */
function differentStates(hashes: readonly string[]): string[] {
  const distinct = [...new Set(hashes)];
  const versionOf = (hash: string) => hash.split(':')[0];
  return distinct.filter((hash) => distinct.some((other) => other !== hash && versionOf(other) === versionOf(hash)));
}
