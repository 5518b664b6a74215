import type { HandlerJob, SubmitResult } from '../../index.js';
import { inTurn } from '../in-turn.js';
import type { Scope } from '../scope.js';
import { getRecord, readId } from './find.js';

/** A job that is ready to be added. */
export interface Addition {
  readonly spec: HandlerJob;
  /** The id that the application has given the job. */
  readonly jobId?: string | undefined;
  /** Set if submitting `spec` is not enough. It adds the job, and returns its id or that of the job it duplicates. */
  readonly submit?: () => Promise<string>;
  /** Set if the job may update an earlier one. The adds with one such key must keep the order of their calls. */
  readonly turnKey?: string;
  /** Set if the job may duplicate one that the cluster wouldn't notice. It returns that job's id, if there is one. */
  readonly findOriginal?: () => Promise<string | undefined>;
  /** Set if the job has a deduplication id. */
  readonly deduplication?: {
    readonly id: string;
    /** Returns the addition to use if no job has the id. It takes the id of the queue's newest end mark. */
    readonly ifNew: (queueMarkId: string) => Addition;
  };
}

/** Calls `add` once this process's earlier adds, whose jobs these additions may update, have finished. */
export function afterEarlierAdds<Result>(additions: readonly Addition[], add: () => Promise<Result>): Promise<Result> {
  const turnKeys = additions.flatMap(({ turnKey }) => turnKey ?? []);
  return inTurn(turnKeys, add);
}

/** Returns BullMQ's answer to a submission: the job's id, or that of the job which has its deduplication id. */
export async function answerOf(scope: Scope, { spec, jobId }: Addition, result: SubmitResult): Promise<string> {
  const original = result.duplicate && spec.onDuplicate === 'drop' ? await getRecord(scope, result.jobId) : undefined;
  return original && original.spec.uniqueKey === spec.uniqueKey ? readId(scope, original) : jobId || result.jobId;
}
