import { formatBytes } from '@synod/base';
import type { CommandRefusal } from '@synod/jobs';
import type { StatusDescription } from '@synod/wire';

type BacklogRefusal = Extract<CommandRefusal, { readonly code: 'backlogFull' | 'backlogOverBudget' }>;

/** A full backlog has the reason that clients of every version know, so that they wait and try again. */
const FULL = { status: 'RESOURCE_EXHAUSTED', reason: 'TOO_MANY_JOBS', violations: [], retryAfterMs: 1_000 } as const;
const RAISE = 'have an admin raise the budget with `synod cluster backlog --budget SIZE`';

/** Describes a refusal by the cluster's limits on unfinished jobs. It has a time to retry only if waiting can help. */
export function describeBacklogRefusal(refusal: BacklogRefusal): StatusDescription {
  if (refusal.code === 'backlogFull') {
    const { limit, unfinished, adding } = refusal;
    return {
      ...FULL,
      message:
        `The cluster holds at most ${limit} unfinished jobs and has ${unfinished}, so there is no room for ${adding} ` +
        'more: try again when jobs have finished, or cancel some.',
      metadata: { limit: String(limit), unfinished: String(unfinished) },
    };
  }
  const { budgetBytes, usedBytes, addingBytes } = refusal;
  const metadata = { budgetBytes: String(budgetBytes), usedBytes: String(usedBytes), addingBytes: String(addingBytes) };
  if (addingBytes > budgetBytes) {
    return {
      status: 'FAILED_PRECONDITION',
      reason: 'BACKLOG_BUDGET_TOO_SMALL',
      message:
        `These jobs need ${formatBytes(addingBytes)}, but the cluster's whole budget for unfinished jobs is ` +
        `${formatBytes(budgetBytes)}: submit fewer or smaller jobs, or ${RAISE}.`,
      metadata,
      violations: [],
      retryAfterMs: undefined,
    };
  }
  return {
    ...FULL,
    message:
      `Unfinished jobs take ${formatBytes(usedBytes)} of the cluster's budget of ${formatBytes(budgetBytes)}, so there ` +
      `is no room for ${formatBytes(addingBytes)} more: try again when jobs have finished, cancel some, or ${RAISE}.`,
    metadata,
  };
}
