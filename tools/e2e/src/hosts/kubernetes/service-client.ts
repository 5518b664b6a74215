import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { Guest } from '../guest.js';

/** Ends the wait for a job that hangs. It is measured on this machine's clock. */
const JOB_HANG_LIMIT_MS = 20 * 60_000;
const POLL_MS = 5_000;

interface Attempt {
  readonly state: string;
  readonly workerId: string;
  readonly message: string;
  readonly stdoutTail: string;
  readonly pod?: { readonly name: string; readonly status: string };
}

export interface Job {
  readonly state: string;
  readonly finishedAtMs?: string;
  readonly lostAttempts: number;
  readonly attempts: readonly Attempt[];
}

interface ClusterStatus {
  readonly leaderId: string;
  readonly members: readonly { readonly id: string }[];
}

/**
 * Calls the HTTP API at the address of the chart's Service, with the files `ca.crt` and `token` in the guest. Under
 * emulation, curl starts much faster than Synod's command line.
 */
export class ServiceClient {
  /** The ids of the jobs that this client has submitted. */
  readonly submitted: string[] = [];

  constructor(
    private readonly guest: Guest,
    private readonly serviceIp: string,
  ) {}

  /** Submits a shell script without single quotes, and returns the job's id. */
  submit(script: string): Promise<string> {
    return this.submitSpec({ exec: { command: 'sh', args: ['-c', script] } });
  }

  /** Submits a job whose spec has no single quotes, and returns its id. */
  async submitSpec(spec: object): Promise<string> {
    const job = JSON.stringify(spec);
    const answer = await this.guest.until(`${this.curl('jobs')} -H 'Idempotency-Key: ${randomUUID()}' --json '${job}'`);
    const { jobId } = JSON.parse(answer) as { jobId: string };
    this.submitted.push(jobId);
    return jobId;
  }

  /** Gets a path below `/v1`, and returns the answer as text. */
  get(path: string): Promise<string> {
    return this.guest.until(this.curl(path), 60);
  }

  async job(jobId: string): Promise<Job> {
    return JSON.parse(await this.get(`jobs/${jobId}`)) as Job;
  }

  /**
   * Waits until a job has finished, or `isReached` accepts it. This machine does the waiting, so it may take longer than
   * a script in the guest may.
   */
  async untilFinishedOr(jobId: string, isReached: (job: Job) => boolean): Promise<Job> {
    const deadlineMs = Date.now() + JOB_HANG_LIMIT_MS;
    while (Date.now() < deadlineMs) {
      const job = await this.job(jobId);
      if (job.finishedAtMs !== undefined || isReached(job)) return job;
      await pause(POLL_MS);
    }
    throw new Error(`timed out after ${JOB_HANG_LIMIT_MS} ms waiting for the job ${jobId}`);
  }

  async cancel(jobId: string): Promise<void> {
    await this.guest.until(`${this.curl(`jobs/${jobId}:cancel`)} -X POST`);
  }

  /** Runs a shell script as a job that must succeed, and returns its stdout. */
  async outputOf(script: string): Promise<string> {
    return this.outputOfJob(await this.submit(script));
  }

  /** Waits for a job that must succeed, and returns its stdout. */
  async outputOfJob(jobId: string): Promise<string> {
    const { attempts } = await this.untilState(jobId, 'succeeded');
    return Buffer.from(attempts.at(-1)?.stdoutTail ?? '', 'base64').toString();
  }

  /** Waits until a job has printed a line. */
  async untilPrinted(jobId: string, line: string): Promise<void> {
    await this.guest.until(`${this.curl(`jobs/${jobId}/logs`)} | grep -Fx '${line}'`);
  }

  /** Rejects if the job finishes in another state. */
  async untilState(jobId: string, state: string): Promise<Job> {
    const job = await this.untilAnswer<Job>(`jobs/${jobId}`, `"state":"(${state}|succeeded|failed)"`);
    if (job.state !== state) throw new Error(`the job is not ${state}: ${JSON.stringify(job)}`);
    return job;
  }

  /** Waits until the cluster has a leader and two followers. */
  untilHealthy(): Promise<ClusterStatus> {
    return this.untilAnswer('cluster', '"leaderId":"synod(.*"role":"(leader|follower)"){3}');
  }

  /** Gets a path below `/v1` until the answer matches an extended regular expression. */
  async untilAnswer<Answer>(path: string, pattern: string): Promise<Answer> {
    return JSON.parse(await this.guest.until(`${this.curl(path)} | grep -E '${pattern}'`)) as Answer;
  }

  private curl(path: string): string {
    const connection = `--cacert ca.crt --oauth2-bearer "$(< token)" --resolve synod:7501:${this.serviceIp}`;
    return `curl -fsS --max-time 20 ${connection} https://synod:7501/v1/${path}`;
  }
}
