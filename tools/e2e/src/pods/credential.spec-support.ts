import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@synod/rpc';
import { services } from '@synod/wire';
import type { WireSessionResponse } from '@synod/wire';
import { CONFIDENTIAL } from '../harness/closed-cluster.js';
import { METHODS, RawCaller } from '../harness/raw-caller.js';
import { until } from '../index.js';
import type { PodCluster } from './pod-cluster.js';
import { inPod, PodJobs, statesOf, UNTIL_RELEASED } from './pod-jobs.js';

type RunningPod = Awaited<ReturnType<typeof runningPod>>;

const PRINT_CREDENTIAL = `cat /synod/credential/settings.json; echo "job $SYNOD_JOB_ID"; ${UNTIL_RELEASED}`;
const PRINT_ALL = `find /synod -path /synod/runtime -prune -o -type f -exec head -c 99999 {} +; cat /proc/[0-9]*/environ; echo`;
/** The runtime of the curious job is frozen for a while, and must not lose its lease meanwhile. */
const LONG_LEASE_MS = 600_000;

/**
 * Runs a job that prints all it can read in its pod, beside a workflow with a secret, a sent file and a stored value.
 * The returned `call` sends requests to the token listener, as that job could.
 */
export async function startCuriousJob(pods: PodCluster) {
  const { cluster, authority } = pods;
  const { client } = cluster;
  const jobs = new PodJobs(pods);
  await client.secrets.set('other', { value: `${CONFIDENTIAL}-secret`, queues: ['default'] });
  writeFileSync(join(cluster.directory, 'other.txt'), CONFIDENTIAL);
  const files = await client.uploadFiles(['other.txt'], { cwd: cluster.directory });
  const use = inPod(PRINT_CREDENTIAL, { files, env: { PAYLOAD: CONFIDENTIAL }, secrets: { KEY: 'cluster:other' } });
  const steps = [
    { name: 'make', job: { exec: inPod(`echo ${CONFIDENTIAL} > made`, { outputs: ['made'] }) } },
    { name: 'use', needs: { make: 'succeeded' as const }, job: { exec: use } },
  ];
  const workflowId = await jobs.submit({ workflow: { steps } });
  const waitingId = await jobs.submit({ exec: { command: CONFIDENTIAL } });
  const curiousId = await jobs.submit({ lostAfterMs: LONG_LEASE_MS, exec: inPod(`${PRINT_ALL}; ${PRINT_CREDENTIAL}`) });
  const other = await runningPod(pods, await jobs.untilPrinted(`${workflowId}.use`, /job (\S+)\n/));
  const curious = await runningPod(pods, curiousId);
  const made = await client.get(`${workflowId}.make`);
  const { tlsCaFile } = authority.filesOf('');
  const [address = ''] = pods.tokenAddresses;
  const caller = new RawCaller(address, 0, { tlsCaFile });

  return {
    curious,
    other,
    /** A job that no worker of this cluster can run. */
    waitingId,
    bundleId: files[0]?.sha256 ?? '',
    valueId: made.attempts[0]?.outputs?.[0]?.value?.sha256 ?? '',
    call(name: string, request: object, credential = curious.credential) {
      const method = METHODS.get(name);
      if (method === undefined) throw new Error(`no method ${name}`);
      return caller.grpc(method.path, method.requestSerialize(request), credential);
    },
    /** Takes over the curious pod's session, asks for more jobs, and reports the other job's success. */
    async takeOverSession(): Promise<WireSessionResponse[]> {
      const runtime = jobs.runtimePid(curious.workerId);
      process.kill(runtime, 'SIGSTOP');
      const agent = connect(services.AgentService, address, { token: curious.credential, tlsCaFile, insecure: false });
      try {
        const session = agent.session();
        const received: WireSessionResponse[] = [];
        session.on('data', (message: WireSessionResponse) => received.push(message)).on('error', () => undefined);
        session.write({ hello: greedyHello(curious) });
        await until('the welcome', () => received.find(({ welcome }) => welcome));
        const count = received.length;
        const report = { ...other.attempt, end: { outcome: 'ATTEMPT_STATE_SUCCEEDED' as const } };
        session.write({ reports: { sequence: 1, reports: [report] } });
        await until('the answer to the report', () => received.slice(count).find((it) => it.reportsAcknowledged));
        session.cancel();
        return received;
      } finally {
        agent.close();
        process.kill(runtime, 'SIGCONT');
      }
    },
    /** Checks that the other jobs were left alone, and ends them. */
    async finish(): Promise<void> {
      caller.close();
      expect(statesOf(await client.get(other.jobId))).toEqual(['running']);
      expect(statesOf(await jobs.release(other.jobId))).toEqual(['succeeded']);
      expect((await client.get(waitingId)).attempts).toEqual([]);
      await client.cancel(waitingId);
    },
  };
}

/** The Hello of a worker that would take any job. */
export function greedyHello({ workerId, incarnation, attempt }: RunningPod) {
  return { workerId, incarnation, capacity: 100, runsExec: true, runsHttp: true, runsParts: true, held: [attempt] };
}

async function runningPod(pods: PodCluster, jobId: string) {
  const jobs = new PodJobs(pods);
  const workerId = await jobs.untilWriting(jobId);
  const credential = await jobs.untilPrinted(jobId, /"credential":"([^"]+)"/);
  const [first] = (await pods.cluster.client.get(jobId)).attempts;
  const attempt = { jobId, attempt: 1, fencingToken: first?.fencingToken ?? '' };
  return { jobId, workerId, incarnation: first?.workerIncarnation ?? 0, attempt, credential };
}
