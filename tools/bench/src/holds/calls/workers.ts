import type { Keep } from '../../peers/resources.js';
import { untilTrue } from '../../stalls/waiting.js';
import { Api } from '../api.js';
import { BareWorker } from '../bare-worker.js';
import { forEachIndex, submitMany } from '../large-state.js';
import { listOf } from '../specs.js';
import { MEASURED } from '../testbed.js';
import type { Calls, Testbed } from './context.js';

type Context = Testbed & { readonly keep: Keep };

const HASHED = { queue: 'backlog', placement: 'PLACEMENT_POLICY_CONSISTENT_HASH' } as const;

/** The calls of workers, and those about workers, placement and registered nodes. */
export const WORKER_CALLS = {
  async Session({ api, meter, sizes, keep }) {
    await submitMany(api, sizes.batchJobs, 'reporting', 'attempts');
    const worker = keep(
      await meter.measure('a worker connects and is filled', () => BareWorker.connect(api, 'reporting')),
    );
    const attempts = await worker.take(sizes.batchJobs);
    await meter.measure('a full worker reports all attempts', () => worker.finish(attempts));
  },

  async Heartbeat(context) {
    const workers = await connectFleet(context);
    await context.meter.measure('a fleet', () =>
      Promise.all(workers.map(({ heartbeats }) => heartbeats.readUntil(({ sequence }) => Number(sequence) >= 5))),
    );
  },

  async PushLogs(context) {
    const { worker, attempts } = await connectBusyWorker(context, 'printing', 1);
    const reading = context.api.start('GetJobLogs', { jobId: attempts[0]?.jobId, follow: true });
    const { tailLogs } = await worker.session.readUntil(({ message }) => message === 'tailLogs');
    const data = Buffer.alloc(65_536, 'a line of output\n');
    const chunks = listOf(256, (index) => ({
      tailId: tailLogs?.tailId,
      chunk: { stream: 'LOG_STREAM_STDOUT', position: index * data.length, data } as const,
    }));
    const pushing = context.send('16 MiB', ...chunks).then(() => worker.finish(attempts));
    await Promise.all([pushing, reading.readAll()]);
  },

  async ReportGuardEnded(context) {
    const { worker, attempts } = await connectBusyWorker(context, 'guarded', context.sizes.batchJobs);
    const { workerId, incarnation } = worker;
    await context.send('a full worker', { workerId, incarnation, ended: attempts });
  },

  async SyncPods({ api, keep, send, sizes }) {
    const launcher = { startTimeoutMs: 600_000, templates: [{ name: 'default' }] };
    const abilities = { launcher, features: ['containers'] };
    const { workerId, incarnation } = keep(await BareWorker.connect(api, 'launching', abilities));
    const spec = { queue: 'attempts', exec: { image: 'app', command: 'true' } };
    await api.call('SubmitJobs', { specs: listOf(Math.min(sizes.batchJobs, 1_000), () => spec) });
    const names: string[] = [];
    const listing = (status: string) => ({ workerId, incarnation, pods: names.map((name) => ({ name, status })) });
    await untilTrue('all pods to be ordered', async () => {
      const { orders } = await api.call('SyncPods', listing(''));
      return names.push(...orders.map(({ name }) => name)) >= Math.min(sizes.batchJobs, 1_000);
    });
    await send('a new status of each waiting pod', listing('no node fits'));
  },

  async CheckFence(context) {
    const { attempts } = await connectBusyWorker(context, 'fenced', 1);
    await context.send('a current attempt', { jobId: attempts[0]?.jobId, fencingToken: attempts[0]?.fencingToken });
  },

  async GetWorker(context) {
    await connectBusyWorker(context, 'shown', context.sizes.batchJobs);
    await context.send('a full worker', { workerId: 'shown' });
  },

  async SetWorkerScheduling(context) {
    await connectBusyWorker(context, 'drained', context.sizes.batchJobs);
    await context.send('a full worker is drained', {
      workerId: 'drained',
      scheduling: 'WORKER_SCHEDULING_DRAINING',
      evictAfterMs: 1,
    });
  },

  ListWorkers: ({ send }) => send('all', { includeGone: true }),

  async ShowPlacement(context) {
    await connectFleet(context);
    await context.send('the ring of a fleet', { ...HASHED, key: 'customer-7', count: 1_000, ringPlaces: 4_096 });
  },

  async SimulatePlacement(context) {
    await connectFleet(context);
    await context.send('a fleet grows sixfold', { ...HASHED, add: 5 * context.sizes.onlineWorkers });
  },

  RegisterNode: ({ send }) => send('one more', { node: { nodeId: 'new', kind: 'NODE_KIND_WORKER', incarnation: 1 } }),
  DeregisterNode: ({ send }) => send('one node', { nodeId: 'node-0', incarnation: 1 }),
  ListNodes: ({ send }) => send('all', {}),
  WatchNodes: ({ api, meter }) => meter.measure('all', () => api.watch('WatchNodes', {})),
} satisfies Partial<Calls>;

async function connectBusyWorker({ api, keep }: Context, workerId: string, attemptCount: number) {
  const worker = keep(await BareWorker.connect(api, workerId));
  await submitMany(api, attemptCount, workerId, 'attempts');
  return { worker, attempts: await worker.take(attemptCount) };
}

async function connectFleet({ cluster, sizes, keep }: Context): Promise<BareWorker[]> {
  const workers: BareWorker[] = [];
  await forEachIndex(sizes.onlineWorkers, async (index) => {
    const api = keep(new Api(cluster.addressOf(MEASURED)));
    workers.push(keep(await BareWorker.connect(api, `fleet-${index}`, { runsExec: true })));
  });
  return workers;
}
