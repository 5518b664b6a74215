import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { JobSpec } from '@synod/client';
import { LocalCluster } from './cluster.js';
import type { DockerOptions } from './docker-setup.js';
import { TestDocker } from './docker.js';
import { untilRunning } from './jobs.js';
import { BUSYBOX_IMAGE } from './test-engine.js';
import { until } from './until.js';

/** Runs until the test lets it finish, and then records that it did all its work. */
const WORK = `
: > /job/started
until [ -s /job/finish ]; do sleep 0.1; done
echo "$SYNOD_ATTEMPT" >> /job/completed
exit "$(cat /job/finish)"`;

/** A job in a container, which runs until {@link finish} is called. */
export class HeldJob {
  constructor(
    readonly jobId: string,
    private readonly directory: string,
  ) {}

  get hasStarted(): boolean {
    return existsSync(join(this.directory, 'started'));
  }

  /** The numbers of the attempts that did all their work. */
  get completedAttempts(): number[] {
    const lines = readFileSync(join(this.directory, 'completed'), { encoding: 'utf8', flag: 'a+' });
    return lines.split('\n').filter(Boolean).map(Number);
  }

  /** Lets the running attempt, and any later one, exit with this status. */
  finish(status = 0): void {
    writeFileSync(join(this.directory, 'finish'), String(status));
  }
}

/** A coordinator, and an agent with a Docker Engine that a test can restart under its jobs. */
export class DockerJobs {
  private constructor(
    readonly docker: TestDocker,
    readonly cluster: LocalCluster,
  ) {}

  static async start(options: DockerOptions): Promise<DockerJobs> {
    const docker = await TestDocker.start(options);
    const jobs = join(docker.directory, 'jobs');
    mkdirSync(jobs);
    const cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 1,
      agentWrapper: docker.wrapper,
      argsOf: (id) => (id === 'w1' ? ['--containers=docker', `--allow-mounts=${jobs}`] : []),
    }).catch(async (error: unknown) => {
      await docker.stop();
      throw error;
    });
    return new DockerJobs(docker, cluster);
  }

  /** `prelude` is shell code that runs first, such as a `trap`. */
  async submit(prelude = '', rest: Partial<JobSpec> = {}): Promise<HeldJob> {
    const directory = mkdtempSync(join(this.docker.directory, 'jobs', 'job-'));
    const mounts = [{ source: directory, target: '/job', readOnly: false }];
    const exec = { command: 'sh', args: ['-c', prelude + WORK], image: BUSYBOX_IMAGE, mounts };
    const { jobId } = await this.cluster.client.submit({ exec, lostAfterMs: 600_000, ...rest } as JobSpec);
    return new HeldJob(jobId, directory);
  }

  /** Like {@link submit}, but resolves when the job is running. */
  async run(prelude = '', rest: Partial<JobSpec> = {}): Promise<HeldJob> {
    const job = await this.submit(prelude, rest);
    await until('the command to start', () => job.hasStarted || undefined);
    await untilRunning(this.cluster.client, [job.jobId]);
    return job;
  }

  /** Starts three jobs, which answer SIGTERM with status 0, die of it, and ignore it. */
  runEachKind(): Promise<HeldJob[]> {
    return Promise.all(["trap 'exit 0' TERM", '', "trap '' TERM"].map((prelude) => this.run(prelude)));
  }

  /** Waits for the job's end. Returns its state, the states of its attempts, and the attempts that did all their work. */
  async endOf(job: HeldJob): Promise<{ state: string; attempts: string[]; completed: number[] }> {
    const { state, attempts } = await this.cluster.client.wait(job.jobId);
    return { state, attempts: attempts.map((attempt) => attempt.state), completed: job.completedAttempts };
  }

  async stop(): Promise<void> {
    await this.cluster.stop();
    await this.docker.stop();
  }
}
