import { createHash, createHmac, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { json } from 'node:stream/consumers';
import { SynodWorker } from '@synod/client';
import type { Job, JobSpec, StepSpec } from '@synod/client';
import { WEBHOOK_BODY_MAX_BYTES } from '@synod/wire';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { Authority, freePorts, LocalCluster, until } from '../index.js';

const KEY = 'a-key-that-the-user-chose';
const COORDINATORS = ['c1', 'c2', 'c3'];

interface Answer {
  readonly status: number;
  readonly jobId?: string;
  readonly replayed?: boolean;
  readonly retryAfter?: string;
}

describe('webhooks (3 coordinators with TLS, tokens and a listener for webhooks, 1 agent)', () => {
  let authority: Authority;
  let cluster: LocalCluster;
  let security: Awaited<ReturnType<Authority['issue']>>;
  let ports: number[];

  const portOf = (id: string) => ports[COORDINATORS.indexOf(id)];

  beforeAll(async () => {
    authority = await Authority.create();
    ports = await freePorts(COORDINATORS.length);
    for (const id of COORDINATORS) await authority.issue('coordinator', id);
    await authority.issue('agent', 'w1');
    security = await authority.issue('client', 'ann');
    const listener = (id: string) => (id === 'w1' ? [] : ['--webhook-listen', `127.0.0.1:${portOf(id)}`]);
    const argsOf = (id: string) => [...authority.flagsOf(id), ...listener(id)];
    cluster = await LocalCluster.start({
      coordinators: 3,
      agents: 1,
      security,
      needsTokens: true,
      argsOf,
      runCli: runCliInProcess,
    });
  });

  afterAll(async () => {
    await cluster.stop();
    authority.remove();
  });

  /** Calls a coordinator's listener as a sender does: without a client certificate, and under a public name. */
  function call(id: string, method: string, path: string, body: string | Buffer = '', headers = {}): Promise<Answer> {
    const tls = { ca: readFileSync(security.tlsCaFile), servername: '', agent: false };
    const target = { host: '127.0.0.1', port: portOf(id), method, path };
    return new Promise((resolve, reject) => {
      request({ ...target, ...tls, headers: { host: 'hooks.example.org', ...headers } }, (response) => {
        const { statusCode: status = 0 } = response;
        const retryAfter = response.headers['retry-after'];
        const answer = (fields: unknown) => ({ ...(fields as object), status, ...(retryAfter && { retryAfter }) });
        resolve(json(response).then(answer));
      })
        .on('error', reject)
        .end(body);
    });
  }

  function deliver(id: string, scheduleId: string, body: string | Buffer, key = KEY): Promise<Answer> {
    return call(id, 'POST', `/v1/hooks/${scheduleId}`, body, {
      'x-hub-signature-256': `sha256=${createHmac('sha256', key).update(body).digest('hex')}`,
      'x-github-delivery': sha256(body).slice(0, 8),
      'x-github-event': 'push',
    });
  }

  /** Sends a delivery again while the cluster has no leader, as a sender would. */
  function deliverPatiently(id: string, scheduleId: string, body: string | Buffer, key = KEY): Promise<Answer> {
    return until('an answer other than 503', async () => {
      const answer = await deliver(id, scheduleId, body, key);
      return answer.status === 503 ? undefined : answer;
    });
  }

  const set = (scheduleId: string, job: JobSpec = { exec: { command: 'true' } }) =>
    cluster.client.schedules.set(scheduleId, { job, webhook: { verify: 'github', key: KEY } });

  async function jobsOf(schedule: string): Promise<string[]> {
    const jobIds: string[] = [];
    for await (const { jobId } of cluster.client.list({ schedule })) jobIds.push(jobId);
    return jobIds;
  }

  it('the listener serves nothing else', async () => {
    for (const path of ['/', '/v1/jobs', '/v1/schedules', '/metrics', '/healthz', '/openapi.json', '/v1/hooks/any']) {
      expect(await call('c1', 'GET', path)).toMatchObject({ status: 404 });
    }
    expect(await call('c1', 'POST', '/v1/jobs', '{"exec": {"command": "true"}}')).toMatchObject({ status: 404 });
  });

  it('a wrong signature starts nothing', async () => {
    await set('guarded');
    for (const id of COORDINATORS) {
      expect(await deliverPatiently(id, 'guarded', '{}', 'a-wrong-key-for-the-hook')).toMatchObject({ status: 401 });
    }
    expect(await jobsOf('guarded')).toEqual([]);
    expect((await cluster.client.schedules.get('guarded')).ledger).toEqual([]);
  });

  it('refusals are shown whichever coordinator got them', async () => {
    await set('refusing');
    for (const id of COORDINATORS) {
      const body = id.repeat(WEBHOOK_BODY_MAX_BYTES);
      expect(await deliverPatiently(id, 'refusing', body)).toMatchObject({ status: 413 });
      expect(await deliverPatiently(id, 'refusing', '{}', 'a-wrong-key-for-the-hook')).toMatchObject({ status: 401 });
    }
    const shown = await until('the answers of all coordinators', async () => {
      const { stdout } = await cluster.cli(['schedule', 'show', 'refusing', ...authority.flagsOf('ann')]);
      return stdout.includes('did not answer') ? undefined : stdout;
    });
    expect(shown.match(/^refused: .* 413 REQUEST_TOO_LARGE, id \w{8}, event push/gm)).toHaveLength(3);
    expect(shown).toContain('3 requests got WEBHOOK_UNVERIFIED');
  });

  it('steps, array tasks and handlers get the largest body byte for byte, also as another user', async () => {
    const body = randomBytes(WEBHOOK_BODY_MAX_BYTES);
    const script = 'echo "$SYNOD_WEBHOOK_EVENT $(sha256sum < "$SYNOD_WEBHOOK_BODY" | cut -c1-64)"';
    const user = process.getuid?.() === 0 ? 'daemon' : '';
    const worker = new SynodWorker({
      addresses: cluster.addresses,
      security,
      token: cluster.token,
      workerId: 'w2',
      handlers: { digest: ({ webhook }) => `${webhook?.event} ${sha256(webhook?.body ?? '')}` },
    });
    await worker.start();
    try {
      const steps: StepSpec[] = [
        { name: 'command', job: { exec: { command: '', script, user } } },
        { name: 'tasks', job: { exec: { command: '', script }, array: 2 } },
        { name: 'handler', job: { handler: { handler: 'digest' } } },
      ];
      await set('bodies', { workflow: { steps } });
      const { jobId = '' } = await deliverPatiently('c1', 'bodies', body);
      expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded' });
      for (const child of ['command', 'tasks.1', 'handler']) {
        expect(outputOf(await cluster.client.get(`${jobId}.${child}`))).toContain(`push ${sha256(body)}`);
      }
    } finally {
      await worker.stop();
    }
  });

  it('the key is in no export, and in no backup without a passphrase', async () => {
    await set('exported');
    const synod = (args: readonly string[], stdin = '') =>
      cluster.cli([...args, ...authority.flagsOf('ann')], { stdin });
    const exported = await synod(['cluster', 'export']);
    expect(exported.stdout).toContain('[synod:secret]');
    expect(exported.stdout + exported.stderr).not.toContain(KEY);
    const submitted = await synod(['submit', '-f', '-'], exported.stdout);
    expect(submitted.stderr).toContain('schedule exported is unchanged');
    expect((await synod(['cluster', 'backup', cluster.dataOf('backup')])).stderr).toContain('SYNOD_BACKUP_KEY');
  });

  it('a delivery starts one job, though it goes to all coordinators at once, and again to a new leader', async () => {
    await set('once');
    const answers = await Promise.all(COORDINATORS.map((id) => deliverPatiently(id, 'once', 'the push')));
    const { jobId } = answers[0] as Answer;
    expect(answers).toMatchObject(COORDINATORS.map(() => ({ status: 202, jobId })));

    const leader = await cluster.leader();
    await cluster.process(leader).end('SIGKILL');
    const [first = '', second = ''] = COORDINATORS.filter((id) => id !== leader);
    expect(await deliverPatiently(first, 'once', 'the push')).toEqual({ status: 202, jobId, replayed: true });

    await cluster.process(second).end('SIGKILL');
    expect(await deliver(first, 'once', 'the push')).toMatchObject({
      status: 503,
      retryAfter: expect.any(String) as string,
    });
    await Promise.all([leader, second].map((id) => cluster.startCoordinator(id)));
    expect(await deliverPatiently(leader, 'once', 'the push')).toEqual({ status: 202, jobId, replayed: true });
    expect(await jobsOf('once')).toEqual([jobId]);
    await until('the delivery that came without a leader is listed', async () => {
      const { webhookRefusals } = await cluster.client.schedules.get('once');
      const missedId = sha256('the push').slice(0, 8);
      return webhookRefusals?.deliveries.find(({ status, deliveryId }) => status === 503 && deliveryId === missedId);
    });
  });
});

function sha256(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}

function outputOf({ attempts }: Job): string {
  const { stdoutTail = [], result = [] } = attempts.at(-1) ?? {};
  return Buffer.from([...stdoutTail, ...result]).toString();
}
