import { join } from 'node:path';
import { withLimitKey } from '@synod/client';
import { useSynod } from '@synod/client/bullmq';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { Queue, Worker } from 'bullmq';
import { NODE } from '../harness/processes.js';
import { ROOT, runToEnd, type LocalCluster } from '../index.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';
import type { PartnerServer } from './partner-server.js';

/** `mail` has Celery's tasks, `reports` has the steps of a schedule's workflow, and `webhooks` has BullMQ's jobs. */
export const SHOP_QUEUES = ['mail', 'reports', 'webhooks'] as const;
export type ShopQueue = (typeof SHOP_QUEUES)[number];

/** Each worker has more slots than two customers may use, so only the limit can keep a job waiting. */
const SLOTS = 5;
const connection = {};

/** An application in three parts, each of which requests rows from the partner. The cluster needs an agent. */
export class Shop {
  private constructor(
    private readonly cluster: LocalCluster,
    private readonly partner: PartnerServer,
    private readonly python: string,
    private readonly celeryWorker: WorkerProcess,
    private readonly webhooks: Queue,
    private readonly webhookWorker: Worker,
  ) {}

  static async start(cluster: LocalCluster, partner: PartnerServer, python: string): Promise<Shop> {
    const { addresses, client, token } = cluster;
    // An election on a busy machine must not make a running job count as lost.
    for (const queue of SHOP_QUEUES) await client.queues.set(queue, { lostAfterMs: HANG_LIMIT_MS });
    await setNightlyWorkflow(cluster, partner);
    const workerToken = (await client.access.createToken({ role: 'worker' })).token;

    const celeryWorker = new WorkerProcess({
      command: `${python} -m celery -A shop synod-worker -c ${SLOTS}`,
      env: {
        ...celeryEnv(partner),
        SYNOD_TOKEN: workerToken,
        SYNOD_SUBMIT_ADDRESS: urlsOf(cluster),
        SYNOD_SUBMIT_TOKEN: token,
        SYNOD_WORKER_FLAGS: '--id celery',
      },
      workerId: 'celery',
      addresses,
      logFile: join(cluster.directory, 'logs', 'celery.log'),
    });
    await celeryWorker.untilRegistered(client);

    useSynod({ addresses, token, workerToken });
    const webhookWorker = new Worker<{ row: string }>(
      'webhooks',
      async ({ data }) => (await fetch(`${partner.url}/${data.row}`)).status,
      { connection, concurrency: SLOTS },
    );
    return new Shop(cluster, partner, python, celeryWorker, new Queue('webhooks', { connection }), webhookWorker);
  }

  /** Sends work that makes `count` requests for a customer from one queue. Returns the ids of the rows. */
  async send(customer: string, queue: ShopQueue, count: number): Promise<string[]> {
    const rows = this.partner.addRows(customer, queue, count);
    if (queue === 'mail') {
      await this.sendNewsletter(customer, rows);
    } else if (queue === 'reports') {
      await this.cluster.client.schedules.trigger('nightly', {
        params: { account: customer, rows: JSON.stringify(rows) },
      });
    } else {
      await withLimitKey(customer, () => this.webhooks.addBulk(rows.map((row) => ({ name: 'call', data: { row } }))));
    }
    return rows;
  }

  async stop(): Promise<void> {
    await Promise.all([this.celeryWorker.kill(), this.webhookWorker.close(true), this.webhooks.close()]);
  }

  private async sendNewsletter(customer: string, rows: readonly string[]): Promise<void> {
    const env = { ...celeryEnv(this.partner), SYNOD_ADDRESS: urlsOf(this.cluster), SYNOD_TOKEN: this.cluster.token };
    const { status, stderr } = await runToEnd(this.python, ['-m', 'shop', customer, ...rows], { env });
    if (status !== 0) throw new Error(`Celery's task was not sent: ${stderr}`);
  }
}

/** The schedule is paused, so that it fires only when it is triggered, even if the test runs at night. */
async function setNightlyWorkflow({ client }: LocalCluster, partner: PartnerServer): Promise<void> {
  const report = {
    queue: 'reports',
    limitKeyFrom: 'params.account',
    mode: 'atLeastOnce',
    exec: { command: NODE, args: ['-e', `fetch('${partner.url}/' + process.env.SYNOD_ITEM)`] },
  } as const;
  await client.schedules.set('nightly', {
    cron: '0 3 * * *',
    overlap: 'allowAll',
    params: [
      { name: 'account', default: 'nobody' },
      { name: 'rows', default: '[]' },
    ],
    job: {
      queue: 'reports',
      workflow: { steps: [{ name: 'report', forEach: 'params.rows', job: report }] },
    },
  });
  await client.schedules.pause('nightly');
}

/** The Python client uses HTTP, whose ports it can't derive from the addresses of a test's cluster. */
function urlsOf(cluster: LocalCluster): string {
  return cluster
    .coordinatorIds()
    .map((id) => cluster.httpOf(id))
    .join();
}

function celeryEnv(partner: PartnerServer): NodeJS.ProcessEnv {
  return { PYTHONPATH: join(ROOT, 'tools/e2e/src/limits/programs'), PARTNER_URL: partner.url };
}
