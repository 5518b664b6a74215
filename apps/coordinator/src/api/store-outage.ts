import { apiError } from '@synod/rpc';
import type { RpcError } from '@synod/rpc';
import type { TaskStoreError } from '@synod/task-store';

/** The error for a request that needs the task store during an outage. It names the cause, but not the store's address. */
export function storeOutage({ facts }: TaskStoreError): RpcError {
  const cause = facts.code === 'unavailable' && facts.reason !== undefined ? ` (${facts.reason})` : '';
  return apiError(
    'TASK_STORE_UNAVAILABLE',
    `The job or its output may be in the task store, which can't be read now${cause}. Try again when synod cluster status shows that it is back.`,
  );
}
