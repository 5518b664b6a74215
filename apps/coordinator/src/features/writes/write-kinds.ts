import type { RpcName } from '../../api/rpc.js';

/**
 * How the tries of a write are kept apart.
 * - `single`: One command has the effect, and a repeat gets the first answer.
 * - `several`: The first try with an effect goes on alone, and a repeat is told that the outcome is unknown.
 * - `bulk`: The cluster remembers the jobs that were changed, and a later try takes over. Below feature level 19, and if
 *   the caller doesn't count its tries, this is `several`.
 * - `resumable`: A try skips the work that earlier tries have done, so a later try takes over from them.
 */
export type WriteKind = 'single' | 'several' | 'bulk' | 'resumable';

/** The writes that can have an identity, apart from submissions. A test lists the other writes, each with its reason. */
export const WRITE_KINDS: Readonly<Partial<Record<RpcName, WriteKind>>> = {
  cancelJob: 'single',
  changeJob: 'single',
  deleteJob: 'single',
  resubmitJob: 'single',
  retryJob: 'single',
  sendMessage: 'single',
  signalJob: 'single',
  cancelJobs: 'bulk',
  changeJobs: 'bulk',
  deleteJobs: 'bulk',
  retryJobs: 'bulk',

  setQueue: 'single',
  pauseQueue: 'single',
  resumeQueue: 'single',
  resetQueue: 'single',
  redriveQueue: 'single',
  setQueueKey: 'single',
  pauseQueueKey: 'single',
  resumeQueueKey: 'single',
  resetQueueKey: 'single',

  setLimit: 'single',
  pauseLimit: 'single',
  resumeLimit: 'single',
  resetLimit: 'single',
  deleteLimit: 'single',
  setLimitKey: 'single',
  pauseLimitKey: 'single',
  resumeLimitKey: 'single',
  resetLimitKey: 'single',

  setSchedule: 'single',
  deleteSchedule: 'single',
  pauseSchedule: 'single',
  resumeSchedule: 'single',
  triggerSchedule: 'single',
  backfillSchedule: 'several',
  setWorkdays: 'single',
  deleteWorkdays: 'single',
  applyDefinition: 'single',
  pruneDefinition: 'single',

  setNotification: 'single',
  deleteNotification: 'single',
  redriveNotification: 'single',

  setSecret: 'single',
  deleteSecret: 'single',
  rekeySecrets: 'resumable',

  revokeToken: 'single',
  setAccess: 'single',
  setSso: 'single',
  revokeSessions: 'several',

  setWorkerScheduling: 'single',
  setBacklogBudget: 'single',
  adoptValueStore: 'several',
  releaseCluster: 'resumable',
};

/** Returns the kind of one request. A backfill's idempotency key lets a later try skip the times that have fired. */
export function kindOfRequest(rpc: RpcName, request: { readonly idempotencyKey?: unknown }): WriteKind | undefined {
  return rpc === 'backfillSchedule' && request.idempotencyKey ? 'resumable' : WRITE_KINDS[rpc];
}
