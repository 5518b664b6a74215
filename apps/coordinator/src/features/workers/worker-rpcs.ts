import { RequestRefusedError, setWorkerSchedulingFromWire, workerToWire } from '@synod/contracts';
import type { WorkerHeard } from '@synod/contracts';
import type { WorkerRecord } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { maySeeSpec } from '../../api/access/caller.js';
import { OPERATE, READ } from '../../api/access/permissions.js';
import { optionalPage } from '../../api/optional-pages.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { LivenessReader } from './liveness-reader.js';

export interface WorkerRpcModules extends Pick<RpcContext, 'view' | 'reads' | 'propose'> {
  readonly livenessReader: Pick<LivenessReader, 'ask'>;
  readonly wallMs: () => number;
}

const NO_LIVENESS: ReadonlyMap<string, WorkerHeard> = new Map();

export function workerRpcs(modules: WorkerRpcModules) {
  const { view, reads, livenessReader } = modules;
  const toWire = (workers: readonly WorkerRecord[], liveness: ReadonlyMap<string, WorkerHeard>, call: CallContext) => {
    const holds = new Map(view.workerHolds.inForce().map(({ hold }) => [hold.workerId, hold]));
    return workers.map((worker) => {
      const { heardAgoMs, load } = liveness.get(worker.workerId) ?? {};
      const wire = workerToWire(worker, heardAgoMs, load);
      const hold = holds.get(worker.workerId);
      if (hold === undefined) return wire;
      const job = view.job(hold.jobId);
      const heldForJobId = job !== undefined && maySeeSpec(call, job.spec) ? hold.jobId : undefined;
      return { ...wire, heldSinceMs: hold.sinceMs, heldForJobId };
    });
  };
  return defineRpcs({
    listWorkers: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/workers',
        tag: 'workers',
        summary: 'List workers',
        inQuery: ['includeGone', 'pageSize', 'pageToken'],
      },
      handler: unary(async (request, call) => {
        await reads.pass(leaderWaitMs(call.remainingMs));
        const liveness = await livenessReader.ask();
        const workers = view.workers().filter((worker) => request.includeGone || worker.state === 'online');
        const { items, nextPageToken } = optionalPage(workers, request, ({ workerId }) => workerId);
        return { workers: toWire(items, liveness, call), nextPageToken };
      }),
    },

    getWorker: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/workers/{workerId}',
        tag: 'workers',
        summary: 'Get a worker',
        inPath: ['workerId'],
        responseField: 'worker',
        problems: [404],
      },
      handler: unary(async ({ workerId }, call) => {
        await reads.pass(leaderWaitMs(call.remainingMs));
        const liveness = workerId === '' ? NO_LIVENESS : await livenessReader.ask(workerId);
        const worker = view.worker(workerId);
        if (worker === undefined) throw new RequestRefusedError({ code: 'workerUnknown', workerId });
        return { worker: toWire([worker], liveness, call)[0] };
      }),
    },

    setWorkerScheduling: {
      permission: OPERATE,
      http: {
        method: 'PUT',
        path: '/v1/workers/{workerId}/scheduling',
        tag: 'workers',
        summary: 'Cordon, drain or reactivate a worker',
        inPath: ['workerId'],
        bodyRequired: true,
        problems: [404, 409],
        example: { scheduling: 'draining', reason: 'an update of its host' },
      },
      handler: unary(async (request, call) => {
        const command = setWorkerSchedulingFromWire(request, modules.wallMs());
        const reply = await modules.propose(
          command,
          { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) },
          call,
        );
        expectReply(reply, 'workerSchedulingSet');
        return {};
      }),
    },
  });
}
