import { handlerHashOf, originalByKey, replacesOriginal } from '../../life-cycle/reserved-keys.js';
import { refused } from '../../model/commands/replies.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import { OTHER_HANDLERS_LEVEL } from '../../model/records/feature-levels.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { isAlias } from '../../model/records/jobs/key-reservation.js';
import { keyStepOf, stepsOf } from '../../model/records/workflows/step-graph.js';
import { exclusiveKey, replacesPending, scopedKey } from '../../model/tables/jobs/unique-keys.js';
import { handlerOf } from './handler-conflict.js';

/** The job that a spec would be merged into. */
interface Holder {
  /** Undefined if the job is part of the same submission. */
  readonly jobId: JobId | undefined;
  /** 0 if the job has no handler. */
  readonly handlerHash: number;
  readonly isReserved: boolean;
  readonly isReplaceable: boolean;
}

/**
 * Refuses a submission in which a job would be merged into a job of another handler, and so would never run. Only the
 * policies `replace` and `cancel` may give a key to another handler, and only if the key is not reserved.
 */
export function refuseOtherHandler(state: JobsState, specs: readonly JobSpec[]): StoredReply | undefined {
  if (state.featureLevel < OTHER_HANDLERS_LEVEL) return undefined;
  // The holders that the earlier specs of this submission would create, replace or reserve.
  let holders: Map<string, Holder> | undefined;
  for (const given of specs) {
    if (given.uniqueKey === undefined && given.alias === undefined) continue;
    holders ??= new Map();
    for (const spec of given.alias === undefined ? [given] : [withAliasAsKey(given), given]) {
      const uniqueKey = exclusiveKey(spec);
      if (uniqueKey === undefined) continue;
      const key = scopedKey(spec.queue, uniqueKey);
      const holder = holders.get(key) ?? holderOf(state, spec);
      const takesKey = holder === undefined || (holder.isReplaceable && replacesPending(spec));
      if (holder !== undefined && (holder.isReserved || !takesKey) && hasOtherHandler(spec, holder)) {
        const { jobId } = holder;
        return refused({ code: 'keyOfOtherHandler', uniqueKey, queue: spec.queue, handler: handlerOf(spec), jobId });
      }
      const isReserved = holder?.isReserved === true || spec.uniqueForMs !== undefined;
      if (takesKey) {
        holders.set(key, { jobId: undefined, handlerHash: handlerHashOf(spec), isReserved, isReplaceable: true });
      } else if (isReserved) {
        holders.set(key, { ...holder, isReserved });
      }
    }
  }
  return undefined;
}

/** An alias is a reserved key that lasts as long as its job is kept. */
function withAliasAsKey(spec: JobSpec): JobSpec {
  return { ...spec, uniqueKey: spec.alias as string, onDuplicate: 'drop', uniqueForMs: 0 };
}

function holderOf(state: JobsState, spec: JobSpec): Holder | undefined {
  const original = originalByKey(state, spec);
  if (original === undefined) return undefined;
  const { jobId, job, reservation } = original;
  // The holder of an alias may be a workflow, so only the reservation knows the handler of the step.
  const isKnown = job !== undefined && (reservation === undefined || !isAlias(reservation));
  return {
    jobId,
    handlerHash: isKnown ? handlerHashOf(job.specWithoutPackedPayload) : (reservation?.handlerHash ?? 0),
    isReserved: reservation !== undefined,
    isReplaceable: replacesOriginal({ ...spec, onDuplicate: 'replace' }, original),
  };
}

function hasOtherHandler(spec: JobSpec, holder: Holder): boolean {
  const handlerHash = handlerHashOf(spec);
  if (handlerHash === holder.handlerHash) return false;
  // BullMQ's id of a job may also be the id of a flow, which is a workflow.
  return !isOwnId(spec) || (handlerHash !== 0 && holder.handlerHash !== 0);
}

/** Whether the key names its job for as long as that job is kept. */
function isOwnId(spec: JobSpec): boolean {
  return spec.uniqueKey === spec.alias || spec.keep?.freesKey === true || keyStepOf(stepsOf(spec)) !== undefined;
}
