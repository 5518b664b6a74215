import { added, count, only, text } from '../../record-declarations/cells.js';
import { list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { since } from '../../record-declarations/since.js';
import { POD_QUOTAS_LEVEL, POD_REASONS_LEVEL, PODS_LEVEL } from '../records/feature-levels.js';
import { fencingToken } from '../records/jobs/job.js';

const addPods = record({
  type: only('addPods'),
  /** The launcher. */
  workerId: text,
  pods: list(record({ jobId: text, attempt: count, fencingToken, name: text, credentialHash: text })),
});
/** Gives a launcher's attempts their pods and credentials. An attempt that has a pod keeps it. */
export type AddPods = ValueOf<typeof addPods>;

const claimPod = record({
  type: only('claimPod'),
  /** The pod's name. */
  workerId: text,
  incarnation: count,
  /** The Kubernetes node. */
  host: text,
});
/** Opens a pod's session. The first session moves the attempt from the launcher to the pod. */
export type ClaimPod = ValueOf<typeof claimPod>;

const notePods = record({
  type: only('notePods'),
  pods: list(
    record({
      name: text,
      status: text,
      disrupted: added(since(POD_REASONS_LEVEL, only(true))),
      quota: added(since(POD_QUOTAS_LEVEL, text)),
    }),
  ),
});
/** Records each pod's status for users, and any disruption or wait for a quota, which must not fail the pod's job. */
export type NotePods = ValueOf<typeof notePods>;

export const POD_COMMANDS = {
  addPods: since(PODS_LEVEL, addPods),
  claimPod: since(PODS_LEVEL, claimPod),
  notePods: since(PODS_LEVEL, notePods),
};
