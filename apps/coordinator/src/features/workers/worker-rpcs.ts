import { RequestRefusedError, setWorkerSchedulingFromWire, workerToWire } from '@synod/contracts';
import type { WorkerHeard } from '@synod/contracts';
import type { WorkerRecord } from '@synod/jobs';
import { unary } from '@synod/rpc';
import { OPERATE, READ } from '../../api/access/permissions.js';
import { expectReply, patienceMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { HeardWorkers } from './heard-workers.js';

export interface WorkerRpcModules extends Pick<RpcContext, 'view' | 'reads' | 'propose'> {
  readonly heardWorkers: Pick<HeardWorkers, 'ask'>;
  readonly wallMs: () => number;
}

const NOTHING_HEARD: ReadonlyMap<string, WorkerHeard> = new Map();

export function workerRpcs(modules: WorkerRpcModules) {
  const { view, reads, heardWorkers } = modules;
  const shown = (worker: WorkerRecord, heard: ReadonlyMap<string, WorkerHeard>) => {
    const { heardAgoMs, load } = heard.get(worker.workerId) ?? {};
    return workerToWire(worker, heardAgoMs, load);
  };
  return defineRpcs({
    listWorkers: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/workers',
        tag: 'workers',
        summary: 'Workers as the scheduler knows them',
        inQuery: ['includeGone'],
      },
      handler: unary(async ({ includeGone }, call) => {
        await reads.pass(patienceMs(call.remainingMs));
        const heard = await heardWorkers.ask();
        const workers = view.workers().filter((worker) => includeGone || worker.state === 'online');
        return { workers: workers.map((worker) => shown(worker, heard)) };
      }),
    },

    getWorker: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/workers/{workerId}',
        tag: 'workers',
        summary: 'One worker',
        inPath: ['workerId'],
        responseField: 'worker',
        problems: [404],
      },
      handler: unary(async ({ workerId }, call) => {
        await reads.pass(patienceMs(call.remainingMs));
        const heard = workerId === '' ? NOTHING_HEARD : await heardWorkers.ask(workerId);
        const worker = view.worker(workerId);
        if (worker === undefined) throw new RequestRefusedError({ code: 'workerUnknown', workerId });
        return { worker: shown(worker, heard) };
      }),
    },

    setWorkerScheduling: {
      permission: OPERATE,
      http: {
        method: 'PUT',
        path: '/v1/workers/{workerId}/scheduling',
        tag: 'workers',
        summary: 'Whether a worker is given work: cordon, drain, or take back',
        inPath: ['workerId'],
        bodyRequired: true,
        problems: [404, 409],
        example: { scheduling: 'draining', reason: 'an update of its host' },
      },
      handler: unary(async (request, call) => {
        const command = setWorkerSchedulingFromWire(request, modules.wallMs());
        const reply = await modules.propose(
          command,
          { sheddable: false, timeoutMs: patienceMs(call.remainingMs) },
          call,
        );
        expectReply(reply, 'workerSchedulingSet');
        return {};
      }),
    },
  });
}
