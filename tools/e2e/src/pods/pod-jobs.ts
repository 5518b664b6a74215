import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecTaskSpec, Job, JobSpec } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { childrenOf } from '../harness/kubernetes/container-process.js';
import { until } from '../index.js';
import type { PodCluster } from './pod-cluster.js';
import { BUSYBOX } from './templates.js';

const TRACE = 'echo "$SYNOD_ATTEMPT" >> "/shared/$SYNOD_JOB_ID"';
/** A script that adds its attempt's number to the job's trace ten times a second, until the test releases the job. */
export const UNTIL_RELEASED = `until ${TRACE}; [ -e "/shared/$SYNOD_JOB_ID.released" ]; do sleep 0.1; done`;
/** A script that adds its attempt's number to the job's trace for about a second. */
export const FOR_A_SECOND = `for i in $(seq 10); do ${TRACE}; sleep 0.1; done`;

/** A script in a pod that has the shared volume, unless `more` names another template. */
export function inPod(script: string, more: Partial<ExecTaskSpec> = {}): ExecTaskSpec {
  return { image: BUSYBOX, podTemplate: 'shared', command: 'sh', args: ['-c', script], ...more };
}

export function statesOf({ attempts }: Job): string[] {
  return attempts.map(({ state }) => state);
}

/** Submits jobs to a {@link PodCluster}, and follows them. */
export class PodJobs {
  constructor(private readonly pods: PodCluster) {}

  async submit(spec: JobSpec): Promise<string> {
    return (await this.pods.cluster.client.submit(spec)).jobId;
  }

  ended(jobId: string): Promise<Job> {
    return this.pods.cluster.client.wait(jobId, { signal: AbortSignal.timeout(HANG_LIMIT_MS) });
  }

  async run(spec: JobSpec): Promise<Job> {
    return this.ended(await this.submit(spec));
  }

  /** Lets {@link UNTIL_RELEASED} end, and waits for the end of the job. */
  release(jobId: string): Promise<Job> {
    writeFileSync(join(this.pods.sharedDirectory, `${jobId}.released`), '');
    return this.ended(jobId);
  }

  /** The numbers that the job's attempts have written, in the order of writing. */
  trace(jobId: string): number[] {
    const file = join(this.pods.sharedDirectory, jobId);
    return existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean).map(Number) : [];
  }

  /** The attempts in the job's trace. An attempt appears twice if it wrote again after another one had written. */
  writers(jobId: string): number[] {
    return this.trace(jobId).filter((attempt, index, all) => attempt !== all[index - 1]);
  }

  /** Waits until this attempt writes to the trace, and returns the name of its pod. */
  async untilWriting(jobId: string, attempt = 1): Promise<string> {
    await until(`attempt ${attempt} of ${jobId} to write`, () => this.trace(jobId).includes(attempt) || undefined);
    return this.untilPod(jobId, attempt);
  }

  /** Waits until the job has written for at least this much longer. */
  async untilWrittenFor(jobId: string, durationMs: number): Promise<void> {
    const lines = this.trace(jobId).length + durationMs / 100;
    await until(`${jobId} to write on`, () => this.trace(jobId).length > lines || undefined);
  }

  /** Waits until the API server has had this attempt's pod, and returns the pod's name. */
  untilPod(jobId: string, attempt = 1): Promise<string> {
    return until(`the pod of attempt ${attempt} of ${jobId}`, async () => {
      const { attempts } = await this.pods.cluster.client.get(jobId);
      const name = attempts.find((it) => it.attempt === attempt)?.pod?.name ?? '';
      return this.pods.node.seen.has(name) ? name : undefined;
    });
  }

  /** Waits until `synod job explain` prints a match, and returns all that it prints, on one line. */
  untilExplained(jobId: string, reason: RegExp): Promise<string> {
    return until(`the explanation ${reason}`, async () => {
      const { stdout, stderr } = await this.pods.cli('job', 'explain', jobId);
      const text = stdout.replace(/\s+/g, ' ');
      if (!reason.test(text)) throw new Error(stdout + stderr);
      return text;
    });
  }

  /** Waits until the job's live output has a match, and returns the match's first group. */
  async untilPrinted(jobId: string, pattern: RegExp): Promise<string> {
    const signal = AbortSignal.timeout(HANG_LIMIT_MS);
    let text = '';
    for await (const { data } of this.pods.cluster.client.logs(jobId, { follow: true, signal })) {
      text += Buffer.from(data).toString();
      const match = pattern.exec(text);
      if (match !== null) return match[1] ?? '';
    }
    throw new Error(`${jobId} has ended without printing ${pattern}: ${text}`);
  }

  async stdoutOf(jobId: string): Promise<string> {
    const chunks: Uint8Array[] = [];
    for await (const { stream, data } of this.pods.cluster.client.logs(jobId))
      if (stream === 'stdout') chunks.push(data);
    return Buffer.concat(chunks).toString();
  }

  /** The pid of the Node process in this pod. */
  runtimePid(podName: string): number {
    const init = this.pods.node.pod(podName).containers.get('job')?.firstPid ?? 0;
    const pid = childrenOf(init).find((it) => readFileSync(`/proc/${it}/cmdline`, 'utf8').includes('pod.bundle.cjs'));
    if (pid === undefined) throw new Error(`${podName} has no runtime`);
    return pid;
  }

  async untilNothingIsLeft(): Promise<void> {
    await until('all pods and Secrets to be deleted', async () => {
      const left = [...(await this.pods.namesOf('pods')), ...(await this.pods.namesOf('secrets'))];
      if (left.length > 0) throw new Error(left.join());
      return true;
    });
  }
}
