import { option, UsageError } from '@synod/config';
import { MEMCACHED_URL_FORM, parseMemcachedUrl, parseRedisUrl, REDIS_URL_FORM } from '@synod/task-store';

/** Options for the external stores that hold finished jobs and their logs. */
export const STORE_OPTIONS = {
  taskStore: option.string({
    summary:
      'Redis or Valkey that stores all finished jobs for --history-for. Coordinators look there for jobs that they no longer keep ' +
      `themselves: ${REDIS_URL_FORM}. Use the same value on every coordinator`,
    valueName: 'url',
    secret: true,
    group: 'Stores',
  }),
  taskStoreLogs: option.boolean({
    summary:
      'Archives job logs in the task store instead of the data directory; --keep-logs-mib then limits the total for all coordinators',
    group: 'Stores',
  }),
  recordCache: option.string({
    summary:
      'memcached servers that cache records read from the task store; list the same servers in the same order on every coordinator',
    valueName: 'memcached://host:port,…',
    group: 'Stores',
  }),
};

export interface StoreValues {
  readonly taskStore: string | undefined;
  readonly taskStoreLogs: boolean;
  readonly recordCache: string | undefined;
  readonly keepLogsMib: number | undefined;
}

/** Throws UsageError for invalid store options. Runs before anything is opened. */
export function checkStores({ taskStore, taskStoreLogs, recordCache, keepLogsMib }: StoreValues): void {
  const refuse = (name: string, message: string): never => {
    throw new UsageError({ code: 'invalidCombination', option: name }, message);
  };
  if (taskStoreLogs && taskStore === undefined) refuse('task-store-logs', '--task-store-logs needs --task-store URL');
  if (taskStoreLogs && keepLogsMib === 0)
    refuse('task-store-logs', '--task-store-logs has nothing to store with --keep-logs-mib 0');
  if (recordCache !== undefined && taskStore === undefined)
    refuse('record-cache', '--record-cache needs --task-store URL');
  try {
    if (taskStore !== undefined) parseRedisUrl(taskStore);
  } catch {
    refuse('task-store', `--task-store must be ${REDIS_URL_FORM}`);
  }
  try {
    if (recordCache !== undefined) parseMemcachedUrl(recordCache);
  } catch {
    refuse('record-cache', `--record-cache must be ${MEMCACHED_URL_FORM}`);
  }
}
