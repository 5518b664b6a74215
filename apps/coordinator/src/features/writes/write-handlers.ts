import { CommandRefusedError, RequestRefusedError } from '@synod/contracts';
import { mayBeRetry, RESUMED_BULK_LEVEL } from '@synod/jobs';
import type { JobsView, WriteEffect, WriteTry } from '@synod/jobs';
import { apiError, unary } from '@synod/rpc';
import type { CallContext, UnaryHandler } from '@synod/rpc';
import { callerOf } from '../../api/access/caller.js';
import type { Values } from '../../api/large-messages/message-parts.js';
import type { RpcName, Rpcs } from '../../api/rpc.js';
import { runInSlices } from '../../kernel/slices.js';
import { failAfterEffect, fenceEarlierTries, isDefinite } from './fence.js';
import type { FenceModules } from './fence.js';
import { firstAnswer } from './first-answer.js';
import { keyedHash } from './keyed-hash.js';
import { setWriteCall } from './write-call.js';
import type { WriteCall } from './write-call.js';
import { identityIn, invalidWriteId } from './write-identity.js';
import { kindOfRequest, WRITE_KINDS } from './write-kinds.js';

export interface WriteModules extends FenceModules {
  readonly view: Pick<JobsView, 'featureLevel' | 'writeEffect'>;
  readonly nextExecutionId: () => string;
}

/** One try of a write that has an identity. */
interface Try {
  readonly call: CallContext;
  readonly write: WriteTry & { readonly idHash: string };
  readonly handle: () => Promise<object>;
}

/** Makes the handler of each write take effect at most once, and never after a definite answer (ADR 0103). */
export function withWriteIdentities(modules: WriteModules, rpcs: Rpcs): Rpcs {
  const writes = (Object.keys(WRITE_KINDS) as RpcName[]).map((rpc) => {
    const { handle } = rpcs[rpc].handler as unknown as UnaryHandler<Values, object>;
    return [rpc, { ...rpcs[rpc], handler: writeHandler(modules, rpc, handle) }] as const;
  });
  return { ...rpcs, ...Object.fromEntries(writes) };
}

function writeHandler(modules: WriteModules, rpc: RpcName, handle: UnaryHandler<Values, object>['handle']) {
  return unary<Values, object>(async (request, call) => {
    const identity = identityIn(call);
    if (identity === undefined) {
      setWriteCall(call, {});
      return handle(request, call);
    }
    const { id, stamp, tryNumber } = identity;
    if (id === undefined) throw invalidWriteId();
    const idHash = await runInSlices(keyedHash(id, rpc));
    const kind = kindOfRequest(rpc, request);
    const isResumable = kind === 'bulk' && tryNumber !== undefined && modules.view.featureLevel >= RESUMED_BULK_LEVEL;
    const execution = {
      executionId: modules.nextExecutionId(),
      requestHash: await runInSlices(keyedHash(id, request)),
      ...((kind === 'several' || kind === 'bulk') && { lacksAnswer: true as const }),
      ...(isResumable && { isResumable }),
    };
    const write = { stamp, tryNumber, idHash, ...(kind !== 'resumable' && { execution }) };
    return answerTry(modules, { call, write, handle: async () => handle(request, call) });
  });
}

async function answerTry(modules: WriteModules, current: Try): Promise<object> {
  const { call, write } = current;
  if (write.execution?.isResumable && mayBeRetry(write)) {
    await fenceEarlierTries(modules, call, write);
    const effect = effectOf(modules, current);
    if (effect?.execution.isResumable) return resume(current, effect);
  }
  const hasEffectSoFar = () => effectOf(modules, current) !== undefined;
  if (hasEffectSoFar()) return answerAfterFence(modules, current, outcomeUnknown);

  const writeCall: WriteCall = { write };
  setWriteCall(call, writeCall);
  const outcome = current.handle();
  const isFinal = await outcome.then(() => true, isDefinite);
  if (writeCall.hasEffect) return isFinal ? outcome : outcome.catch(hideRefusal);
  const needsFence = hasEffectSoFar() || (isFinal && mayBeRetry(write));
  return needsFence ? answerAfterFence(modules, current, () => outcome) : outcome;
}

/** Lets the handler go on where the earlier tries, which are fenced by now, have stopped. */
function resume({ call, write, handle }: Try, resumed: WriteEffect): Promise<object> {
  if (resumed.execution.requestHash !== write.execution?.requestHash) throw idReused();
  setWriteCall(call, { write, resumed });
  return handle().catch(failAfterEffect).catch(hideRefusal);
}

/** Answers with what an earlier try has done, or else with `ownOutcome`, which no earlier try can then contradict. */
async function answerAfterFence(
  modules: WriteModules,
  current: Try,
  ownOutcome: () => Promise<object>,
): Promise<object> {
  const { call, write, handle } = current;
  // The fence also has the state machine check the caller's token.
  if (!(await fenceEarlierTries(modules, call, write))) return ownOutcome();
  if (write.execution === undefined) return ownOutcome().catch(failAfterEffect);
  const effect = effectOf(modules, current);
  if (effect === undefined) return outcomeUnknown();
  if (effect.execution.requestHash !== write.execution.requestHash) throw idReused();
  return firstAnswer(effect, call, handle);
}

function effectOf({ view }: WriteModules, { call, write }: Try) {
  return view.writeEffect(callerOf(call)?.principal ?? '', write.idHash);
}

function outcomeUnknown(): Promise<never> {
  return Promise.reject(new RequestRefusedError({ code: 'outcomeUnknown' }));
}

/** A refusal such as NO_LEADER would tell the caller that the try has had no effect. */
function hideRefusal(error: unknown): Promise<never> {
  if (error instanceof RequestRefusedError || error instanceof CommandRefusedError) return outcomeUnknown();
  throw error;
}

function idReused(): Error {
  const message = 'This write id was used for another request: choose a new id for a new request.';
  return apiError('WRITE_ID_REUSED', message);
}
