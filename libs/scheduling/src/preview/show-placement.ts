import type { RingOptions } from '@synod/hashing';
import type { Placement, WorkerNeeds, WorkerRecord } from '@synod/jobs';
import { workerFits } from '@synod/jobs';
import { Planner } from '../planner.js';
import type { PlannerView } from '../planner.js';
import { ringWeight, WorkerRing } from '../worker-ring.js';
import { hypotheticalView } from './hypothetical-view.js';

/** Why the planner would choose or skip a worker for a job. */
export type PlacementVerdict = 'free' | 'full' | 'cordoned' | 'draining' | 'unfit';

export interface PreferredWorker {
  readonly worker: WorkerRecord;
  /** The worker's weight on the hash ring. Its share of the placement keys is proportional to this weight. */
  readonly weight: number;
  readonly verdict: PlacementVerdict;
}

export interface ShownPlacement {
  /**
   * The worker to which the placement key maps, ignoring load. It is the first active worker after the key on the hash
   * ring that meets the job's requirements. Undefined if there is none.
   */
  readonly owner: string | undefined;
  /**
   * The worker to which a job with this placement key would be assigned now. Undefined if no worker can take the job.
   */
  readonly chosen: string | undefined;
  /** The online workers, in the order in which consistent hashing tries them for this placement key. */
  readonly preferred: readonly PreferredWorker[];
  /** The placement key's position on the consistent-hash ring, from 0 to 1. */
  readonly keyPlace: number;
  readonly ringOwners: readonly string[];
}

export interface PlacementQuestion {
  readonly key: string;
  readonly queue: string;
  readonly needs: WorkerNeeds;
  readonly placement: Placement;
  /**
   * How many workers to list. They are listed in the order in which consistent hashing tries them for the placement
   * key.
   */
  readonly count: number;
  /**
   * If set, the hash ring is sampled at this many evenly spaced positions, and the result lists the worker to which
   * each position maps.
   */
  readonly ringPlaces?: number;
}

/**
 * Shows where consistent hashing puts a job with a given placement key. Returns the worker to which the key maps, and
 * the worker that the planner would choose now. They differ if, for example, the first one is full.
 */
export function showPlacement(
  view: PlannerView,
  question: PlacementQuestion,
  ringOptions: Partial<RingOptions> = {},
): ShownPlacement {
  const { key, queue, placement, count, ringPlaces = 0 } = question;
  const needs = { ...question.needs, queue };
  const workers = view.workers();
  const byId = new Map(workers.map((worker) => [worker.workerId, worker]));
  const ring = new WorkerRing(ringOptions).current(workers, view.workersRevision);
  const recordOf = (workerId: string) => byId.get(workerId) as WorkerRecord;
  const preferred = ring.preferenceList(key, count).map((workerId) => {
    const worker = recordOf(workerId);
    return { worker, weight: ringWeight(worker.capacity), verdict: decisionOf(worker, needs) };
  });
  const owner = ring.firstAccepted(key, (workerId) => {
    const verdict = decisionOf(recordOf(workerId), needs);
    return verdict === 'free' || verdict === 'full';
  });
  const { policy, options } = placement;
  const job = {
    jobId: key,
    revision: 1,
    priority: 0,
    placement: policy,
    placementKey: key,
    ownPlacement: true as const,
    ...(options === undefined ? {} : { placementOptions: options }),
  };
  const classes = [{ classKey: '', ...needs, jobs: [job] }];
  const hypothetical = hypotheticalView(workers, classes, (name) => view.activeInQueue(name));
  const [proposed] = new Planner({ fixedRing: ring }).plan(hypothetical, () => true, 1);
  const ringOwners = Array.from({ length: ringPlaces }, (_, at) => ring.ownerAt(at / ringPlaces) ?? []).flat();
  return { owner, chosen: proposed?.workerId, preferred, keyPlace: ring.placeOf(key), ringOwners };
}

function decisionOf(worker: WorkerRecord, needs: WorkerNeeds): PlacementVerdict {
  if (!workerFits(worker, needs)) return 'unfit';
  if (worker.scheduling !== 'active') return worker.scheduling;
  return worker.activeAttempts < worker.capacity ? 'free' : 'full';
}
