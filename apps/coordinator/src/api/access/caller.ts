import { CommandRefusedError } from '@synod/contracts';
import { coversQueue, queuesOfSpec } from '@synod/jobs';
import type { CommandCaller, JobSpec, TokenRecord } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import type { FindJob } from '../../kernel/state/job-lookup.js';

/** Whom the gate has found behind a call. */
export interface Caller extends CommandCaller {
  readonly method: string;
  /** As records name it; empty when nothing is known. */
  readonly principal: string;
  /** The token by which it may make this call. */
  readonly token: TokenRecord | undefined;
  /** The only queues that it may see; none: all. */
  readonly queues: readonly string[];
  /** It is a coordinator, or nothing tells it from one. */
  readonly mayRelay: boolean;
  /** Set when it has lost its right in the middle of the call. */
  readonly endedBy?: Error;
}

const callers = new WeakMap<CallContext, Caller>();

export function setCaller(call: CallContext, caller: Caller): void {
  callers.set(call, caller);
}

/** Undefined for a call that passed no gate. */
export function callerOf(call: CallContext): Caller | undefined {
  return callers.get(call);
}

export function queuesOf(call: CallContext): readonly string[] {
  return callers.get(call)?.queues ?? [];
}

export function maySee(call: CallContext, queue: string): boolean {
  return coversQueue({ queues: queuesOf(call) }, queue);
}

/** Throws `wrongQueue`. */
export function checkQueue(call: CallContext, queue: string): void {
  if (!maySee(call, queue)) throw new CommandRefusedError({ code: 'wrongQueue', queue });
}

/** A workflow shows its steps: it takes the queues of all of them. */
export function maySeeSpec(call: CallContext, spec: JobSpec): boolean {
  return queuesOf(call).length === 0 || queuesOfSpec(spec).every((queue) => maySee(call, queue));
}

/** Throws `wrongQueue` unless {@link maySeeSpec}. */
export function checkSpec(call: CallContext, spec: JobSpec): void {
  if (queuesOf(call).length > 0) for (const queue of queuesOfSpec(spec)) checkQueue(call, queue);
}

/** Finds jobs for this caller: rejects with `wrongQueue` for one of a queue that it may not see. */
export function findJobFor(call: CallContext, findJob: FindJob): FindJob {
  return async (jobId) => {
    const job = await findJob(jobId);
    if (job !== undefined) checkSpec(call, job.spec);
    return job;
  };
}
