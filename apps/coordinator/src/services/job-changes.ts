import { cancelJobFromWire, changeJobFromWire, retryJobFromWire } from '@synod/contracts';
import { unary } from '@synod/rpc';
import type { CallContext, Handlers } from '@synod/rpc';
import type { services } from '@synod/wire';
import { cancelOfPart, changeOfPart, retryOfPart } from '../parts/change-parts.js';
import { cancelJob, changeJob, changingFor, retryJob } from './ended-jobs.js';
import { patienceMs } from './service-context.js';
import type { ServiceContext } from './service-context.js';

/** Changes of one job, or of one part. */
export function changeHandlers(
  context: ServiceContext,
): Pick<Handlers<(typeof services)['JobService']>, 'cancelJob' | 'retryJob' | 'changeJob'> {
  const modulesFor = (call: CallContext) => ({
    ...changingFor(context, call),
    readPoint: () => context.reads.pass(patienceMs(call.remainingMs)),
  });
  return {
    cancelJob: unary(async (request, call) => {
      const modules = modulesFor(call);
      return { alreadyFinal: await cancelJob(modules, await cancelOfPart(modules, cancelJobFromWire(request))) };
    }),
    retryJob: unary(async (request, call) => {
      const modules = modulesFor(call);
      return { revision: await retryJob(modules, await retryOfPart(modules, retryJobFromWire(request))) };
    }),
    changeJob: unary(async (request, call) => {
      const modules = modulesFor(call);
      return { revision: await changeJob(modules, await changeOfPart(modules, changeJobFromWire(request))) };
    }),
  };
}
