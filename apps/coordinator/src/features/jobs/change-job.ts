import { cancelJobFromWire, changeJobFromWire, retryJobFromWire } from '@synod/contracts';
import { unary } from '@synod/rpc';
import type { CallContext, Handlers } from '@synod/rpc';
import type { services } from '@synod/wire';
import { cancelOfChild, changeOfChild, retryOfChild } from '../workflows/change-children.js';
import { cancelJob, changeJob, changingFor, retryJob } from './ended-jobs.js';
import { patienceMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';

/** Changes of one job, or of one part. */
export function changeHandlers(
  context: RpcContext,
): Pick<Handlers<(typeof services)['JobService']>, 'cancelJob' | 'retryJob' | 'changeJob'> {
  const modulesFor = (call: CallContext) => ({
    ...changingFor(context, call),
    readPoint: () => context.reads.pass(patienceMs(call.remainingMs)),
  });
  return {
    cancelJob: unary(async (request, call) => {
      const modules = modulesFor(call);
      return { alreadyFinal: await cancelJob(modules, await cancelOfChild(modules, cancelJobFromWire(request))) };
    }),
    retryJob: unary(async (request, call) => {
      const modules = modulesFor(call);
      return { revision: await retryJob(modules, await retryOfChild(modules, retryJobFromWire(request))) };
    }),
    changeJob: unary(async (request, call) => {
      const modules = modulesFor(call);
      return { revision: await changeJob(modules, await changeOfChild(modules, changeJobFromWire(request))) };
    }),
  };
}
