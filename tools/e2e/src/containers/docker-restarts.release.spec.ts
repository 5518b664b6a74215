import { DockerJobs, type HeldJob } from '../harness/docker-jobs.js';
import { dockerMissing, type TestDocker } from '../harness/docker.js';
import { until } from '../index.js';

const missing = dockerMissing();
if (missing !== undefined) process.stderr.write(`skipped: many restarts of Docker: ${missing}\n`);

const stopDockerd = (docker: TestDocker) => docker.dockerd.end('SIGTERM');
const killDockerd = (docker: TestDocker) => docker.dockerd.end('SIGKILL');
const killBoth = (docker: TestDocker) => Promise.all([killDockerd(docker), docker.containerd.end('SIGKILL')]);
/** Most restarts are the graceful ones of an upgrade. */
const WAYS = [stopDockerd, killDockerd, stopDockerd, killBoth, stopDockerd] as const;

(missing === undefined ? describe : describe.skip).each([
  ['a held socket', 10, { holdsSocket: true }],
  ['live-restore', 2, { settings: { 'live-restore': true } }],
])('a Docker Engine with %s', (setup, restarts, options) => {
  let jobs: DockerJobs;

  beforeAll(async () => {
    jobs = await DockerJobs.start(options);
  });

  afterAll(() => jobs.stop());

  /** A job that needs no time, so that a restart meets it while it is created, started or removed. */
  async function submitShort(): Promise<HeldJob> {
    const job = await jobs.submit();
    job.finish();
    return job;
  }

  /** Resolves with the number of the job's running attempt, once that is higher than `earlier`. */
  const untilRunsAfter = ({ jobId }: HeldJob, earlier: number) =>
    until('the next attempt', async () => {
      const last = (await jobs.cluster.client.get(jobId)).attempts.at(-1);
      return last?.state === 'running' && last.attempt > earlier ? last.attempt : undefined;
    });

  it(`in ${restarts} restarts, no job succeeds half done or fails for good`, async () => {
    const long = await jobs.runEachKind();
    const all = [...long];
    let attempts = long.map(() => 1);
    for (let restart = 0; restart < restarts; restart++) {
      const first = await submitShort();
      await until('a short job to start', () => first.hasStarted || undefined);
      all.push(first, await submitShort());
      await WAYS[restart % WAYS.length]?.(jobs.docker);
      await jobs.docker.startDaemons();
      attempts = await Promise.all(long.map((job, at) => untilRunsAfter(job, attempts[at] ?? 0)));
    }
    for (const job of long) job.finish();

    let lost = 0;
    let counted = 0;
    for (const job of all) {
      const end = await jobs.cluster.client.wait(job.jobId);
      expect(end.state).toBe('succeeded');
      expect(job.completedAttempts).toContain(end.attempts.at(-1)?.attempt);
      if (long.includes(job)) expect(end.drainedAttempts).toBeGreaterThanOrEqual(restarts);
      lost += end.drainedAttempts + end.lostAttempts;
      counted += end.lostAttempts;
    }
    const twice = all.filter((job) => job.completedAttempts.length > 1).length;
    const figures = `${all.length} jobs succeeded, ${lost} attempts lost, ${counted} counted, ${twice} completed twice`;
    process.stderr.write(`${setup}: ${figures}\n`);
  }, 600_000);

  it('a job runs on while containerd alone is killed and started again', async () => {
    const job = await jobs.run();
    await jobs.docker.containerd.end('SIGKILL');
    await jobs.docker.startDaemons();
    // This returns when dockerd has connected to the new containerd.
    const probe = await submitShort();
    await jobs.endOf(probe);
    job.finish();
    expect(await jobs.endOf(job)).toEqual({ state: 'succeeded', attempts: ['succeeded'], completed: [1] });
  });
});
