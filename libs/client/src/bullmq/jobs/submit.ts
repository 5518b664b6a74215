import type { HandlerJob, JobSpec, SubmitResult } from '../../index.js';
import { hasCode, refuse } from '../errors.js';
import type { Scope } from '../scope.js';
import { getRecord, readId } from './find.js';

/** A job that is ready to be added. */
export interface Addition {
  readonly spec: HandlerJob;
  /** The id that the application has given the job. */
  readonly jobId?: string | undefined;
  /** Set if submitting `spec` is not enough. It adds the job, and returns its id or that of the job it duplicates. */
  readonly submit?: () => Promise<string>;
  /** Set if the job may duplicate one that the cluster wouldn't notice. It returns that job's id, if there is one. */
  readonly findOriginal?: () => Promise<string | undefined>;
}

/** Returns a rejection handler that refuses specs with aliases if the cluster is too old for them. */
export function refusingOldCluster(specs: readonly JobSpec[]): (error: unknown) => never {
  return (error) => {
    const isTooOld = hasCode(error, 'failedPrecondition') && error.facts.reason === 'FEATURE_LEVEL_TOO_LOW';
    if (isTooOld && specs.some(({ alias, workflow }) => alias ?? workflow?.steps.some(({ job }) => job?.alias))) {
      refuse(
        "In a cluster older than 0.7, a jobId together with deduplication or on a flow's child",
        'upgrade the cluster, or leave the jobId out',
      );
    }
    throw error;
  };
}

export function submitJob({ client }: Scope, spec: HandlerJob): Promise<SubmitResult> {
  return client.submit(spec).catch(refusingOldCluster([spec]));
}

/** Returns BullMQ's answer to a submission: the job's id, or that of the job which has its deduplication id. */
export async function answerOf(scope: Scope, { spec, jobId }: Addition, result: SubmitResult): Promise<string> {
  const original = result.duplicate && spec.onDuplicate === 'drop' ? await getRecord(scope, result.jobId) : undefined;
  return original && original.spec.uniqueKey === spec.uniqueKey ? readId(scope, original) : jobId || result.jobId;
}
