import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { DockerJobs, type HeldJob } from '../harness/docker-jobs.js';
import { dockerMissing, type TestDocker } from '../harness/docker.js';
import { guardPidOf, until } from '../index.js';

const missing = dockerMissing();
if (missing !== undefined) process.stderr.write(`skipped: restarts of Docker: ${missing}\n`);

const RAN_AGAIN = { state: 'succeeded', attempts: ['lost', 'succeeded'], completed: [2] };

(missing === undefined ? describe : describe.skip)('a Docker Engine whose socket is held as by systemd', () => {
  let jobs: DockerJobs;
  let docker: TestDocker;

  beforeAll(async () => {
    jobs = await DockerJobs.start({ holdsSocket: true });
    docker = jobs.docker;
  });

  afterAll(() => jobs.stop());

  const containerOf = ({ jobId }: HeldJob) => docker.run('ps', '--quiet', `--filter=label=synod.job=${jobId}`);

  const untilLost = ({ jobId }: HeldJob) =>
    until('the loss', async () => (await jobs.cluster.client.get(jobId)).attempts[0]?.state === 'lost' || undefined);

  it.each(['SIGTERM', 'SIGKILL'] as const)('a restart by %s loses every running attempt', async (signal) => {
    const [once, running] = await Promise.all([
      jobs.run("trap 'exit 0' TERM", { mode: 'atMostOnce' }),
      jobs.runEachKind(),
    ]);
    await docker.restart(signal);
    expect(await jobs.endOf(once)).toEqual({ state: 'failed', attempts: ['lost'], completed: [] });
    await Promise.all(running.map(untilLost));
    for (const job of running) job.finish();
    for (const job of running) expect(await jobs.endOf(job)).toEqual(RAN_AGAIN);
    expect(await docker.containers()).toEqual([]);
  });

  it('jobs that ended just before a restart keep their results, although the agent asks only afterwards', async () => {
    const [good, bad] = await Promise.all([jobs.run('', { mode: 'atMostOnce' }), jobs.run()]);
    const containers = await Promise.all([good, bad].map(containerOf));
    const guard = guardPidOf(jobs.cluster, 'w1');
    process.kill(guard, 'SIGSTOP');
    try {
      good.finish(0);
      bad.finish(3);
      await docker.run('wait', ...containers);
      await docker.dockerd.end('SIGTERM');
    } finally {
      process.kill(guard, 'SIGCONT');
    }
    await docker.startDaemons();
    expect(await jobs.endOf(good)).toEqual({ state: 'succeeded', attempts: ['succeeded'], completed: [1] });
    expect(await jobs.endOf(bad)).toEqual({ state: 'failed', attempts: ['failed'], completed: [1] });
  });

  it('a job that ended while the engine hung keeps its result when the engine is killed', async () => {
    const job = await jobs.run('', { mode: 'atMostOnce' });
    const pid = Number(await docker.run('inspect', '--format={{.State.Pid}}', await containerOf(job)));
    process.kill(Number(docker.dockerd.pid), 'SIGSTOP');
    job.finish();
    await until('containerd to collect the status', () => !existsSync(join('/proc', String(pid))) || undefined);
    await docker.restart('SIGKILL');
    expect(await jobs.endOf(job)).toEqual({ state: 'succeeded', attempts: ['succeeded'], completed: [1] });
  });

  it('docker stop loses the attempt without counting it, but a job’s own status 137 fails it', async () => {
    const [stopped, own] = await Promise.all([jobs.run("trap 'exit 0' TERM", { maxLostAttempts: 1 }), jobs.run()]);
    own.finish(137);
    await docker.run('stop', '--time=60', await containerOf(stopped));
    await untilLost(stopped);
    stopped.finish();
    expect(await jobs.endOf(stopped)).toEqual(RAN_AGAIN);
    expect(await jobs.endOf(own)).toEqual({ state: 'failed', attempts: ['failed'], completed: [1] });
  });

  it('docker kill loses the attempt with SIGTERM, but not with a signal that the job outlives', async () => {
    const [terminated, signalled] = await Promise.all([jobs.run(), jobs.run("trap '' HUP")]);
    await docker.run('kill', '--signal=HUP', await containerOf(signalled));
    signalled.finish(255);
    await docker.run('kill', '--signal=TERM', await containerOf(terminated));
    await untilLost(terminated);
    terminated.finish();
    expect(await jobs.endOf(terminated)).toEqual(RAN_AGAIN);
    expect(await jobs.endOf(signalled)).toEqual({ state: 'failed', attempts: ['failed'], completed: [1] });
  });
});
