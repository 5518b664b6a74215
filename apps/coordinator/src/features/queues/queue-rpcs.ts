import {
  pauseQueueFromWire,
  queueNameFromWire,
  queueToWire,
  redriveQueueFromWire,
  RequestRefusedError,
  resetQueueFromWire,
  resumeQueueFromWire,
  setQueueFromWire,
} from '@synod/contracts';
import type { Command, QueueRecord } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext, Handlers } from '@synod/rpc';
import type { services } from '@synod/wire';
import { checkQueue, maySee } from '../../api/access/caller.js';
import { headWaitsMs, readyForMs } from '../stats/job-times.js';
import { expectReply, patienceMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';

/** QueueService as clients see it. */
export function queueServiceHandlers(
  modules: RpcContext & { readonly wallMs: () => number },
): Handlers<(typeof services)['QueueService']> {
  const { view, reads, propose } = modules;
  const change = async (command: Command, call: CallContext) => {
    const reply = await propose(command, { sheddable: false, timeoutMs: patienceMs(call.remainingMs) }, call);
    return { revision: expectReply(reply, 'queueChanged').revision };
  };
  const shown = (records: readonly QueueRecord[]) => {
    const nowMs = modules.wallMs();
    // Behind thousands of older jobs that aren't ready, the one that is next stands for the oldest.
    const heads = headWaitsMs(view, nowMs);
    const oldestMs = (queue: string): number =>
      Math.max(heads.get(queue) ?? 0, readyForMs(view.oldestReady(queue), nowMs));
    return records.map((record) => ({
      ...queueToWire(record),
      oldestReadyMs: record.counts.ready === 0 ? undefined : oldestMs(record.queue),
    }));
  };
  return {
    listQueues: unary(async (_, call) => {
      await reads.pass(patienceMs(call.remainingMs));
      return { queues: shown(view.queues().filter(({ queue }) => maySee(call, queue))) };
    }),
    getQueue: unary(async (request, call) => {
      const queue = queueNameFromWire(request);
      checkQueue(call, queue);
      await reads.pass(patienceMs(call.remainingMs));
      const record = view.queue(queue);
      if (record === undefined) throw new RequestRefusedError({ code: 'queueUnknown', queue });
      return { queue: shown([record])[0] };
    }),
    setQueue: unary((request, call) => change(setQueueFromWire(request), call)),
    pauseQueue: unary((request, call) => change(pauseQueueFromWire(request), call)),
    resumeQueue: unary((request, call) => change(resumeQueueFromWire(request), call)),
    resetQueue: unary(async (request, call) => {
      await change(resetQueueFromWire(request), call);
      return {};
    }),
    redriveQueue: unary(async (request, call) => {
      const options = { sheddable: false, timeoutMs: patienceMs(call.remainingMs) };
      const { redriven, more } = expectReply(
        await propose(redriveQueueFromWire(request), options, call),
        'queueRedriven',
      );
      return { redriven, more };
    }),
  };
}
