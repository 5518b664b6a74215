// A launcher can't read a namespace's policies. It learns what they admit from the API server's answers.
import { isDeepStrictEqual } from 'node:util';
import type { Logger } from '@synod/base';
import { KubernetesError, type KubernetesApi } from './kubernetes/api.js';
import type { Pod } from './kubernetes/objects.js';
import { PREFERENCES, type Preference } from './manifests.js';
import { fullQuotaIn } from './quota-line.js';

export interface PodRequest {
  readonly api: Pick<KubernetesApi, 'call'>;
  readonly podWith: (preferences: readonly Preference[]) => Pod;
  /** Whether the namespace has no other pod of Synod's, whose end could make room in a quota. */
  readonly isIdle: boolean;
}

const CREATE = 'pods?fieldValidation=Strict';
const DRY_RUN = `${CREATE}&dryRun=All`;
/** The HTTP statuses with which validation, admission plugins and webhooks refuse a pod's content. */
const REFUSING_STATUSES = [400, 403, 422];
const QUOTA_ON_OVERHEAD = /requested: \S*(cpu|memory)=/;

/** Lists each setting's alternatives, best first. A policy may admit a request only together with its limit. */
const CHOICES: readonly (readonly Preference[])[][] = [
  [['limits.memory', 'requests.memory'], ['limits.memory'], ['requests.memory']],
  [['limits.cpu', 'requests.cpu'], ['limits.cpu'], ['requests.cpu']],
  [['installUser']],
  [['installPullPolicy']],
];

/** Creates a pod with all the preferences that its namespace admits. Rejects as {@link KubernetesApi.call} does. */
export async function createPod(request: PodRequest, log: Logger): Promise<Pod> {
  const preferred = await postPreferred(request, CREATE);
  if (preferred !== undefined) return preferred;
  const kept = await admittedPreferences(request);
  const pod = await request.api.call<Pod>('POST', CREATE, request.podWith(kept));
  const leftOut = PREFERENCES.filter((preference) => !kept.includes(preference));
  log.info({ pod: pod.metadata.name, leftOut }, "a policy refused some of Synod's additions to a pod");
  return pod;
}

/** Rejects if {@link createPod} would, but creates nothing. */
export async function dryRunPod(request: PodRequest): Promise<void> {
  await postPreferred(request, DRY_RUN);
}

/** Posts the pod with all preferences. Returns undefined if that pod is refused, but one without any is admitted. */
async function postPreferred({ api, podWith, isIdle }: PodRequest, path: string): Promise<Pod | undefined> {
  try {
    return await api.call<Pod>('POST', path, podWith(PREFERENCES));
  } catch (error) {
    if (!isAvoidable(error, isIdle)) throw error;
    // The plain pod's refusal names the cause that the user can remove, but a pod that only lacks room keeps waiting.
    await api.call('POST', DRY_RUN, podWith([])).catch((refusal: unknown) => {
      throw fullQuotaIn(error.message) === undefined ? refusal : error;
    });
    return undefined;
  }
}

async function admittedPreferences(request: PodRequest): Promise<Preference[]> {
  const kept: Preference[] = [];
  for (const group of CHOICES) {
    for (const choice of group) {
      const pod = request.podWith([...kept, ...choice]);
      if (isDeepStrictEqual(pod, request.podWith(kept)) || (await admits(request, pod))) {
        kept.push(...choice);
        break;
      }
    }
  }
  return kept;
}

async function admits({ api, isIdle }: PodRequest, pod: Pod): Promise<boolean> {
  try {
    await api.call('POST', DRY_RUN, pod);
    return true;
  } catch (error) {
    if (isAvoidable(error, isIdle)) return false;
    throw error;
  }
}

/**
 * Whether the error is a refusal that fewer preferences might avoid. While other jobs fill a quota, a pod waits with its
 * overhead, so that a job's memory doesn't depend on the load.
 */
function isAvoidable(error: unknown, isIdle: boolean): error is KubernetesError {
  if (!(error instanceof KubernetesError) || !REFUSING_STATUSES.includes(error.facts.statusCode)) return false;
  return fullQuotaIn(error.message) === undefined || (isIdle && QUOTA_ON_OVERHEAD.test(error.message));
}
