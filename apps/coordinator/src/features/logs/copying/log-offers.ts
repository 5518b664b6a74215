import type { LogArchive } from '../archive/log-archive.js';
import { endOf, keyOf } from '../archive/manifest.js';
import type { LogId, Manifest } from '../archive/manifest.js';
import type { OfferedLog, Offers } from './log-replicator.js';

const LOGS_PER_MESSAGE = 1_000;

/**
 * Yields all logs of an archive, oldest first, and then each one that changes. It ends when `signal` aborts, or when its
 * reader has fallen so far behind that a new list is shorter.
 */
export async function* offerLogs(
  archive: Pick<LogArchive, 'settings' | 'index' | 'loaded' | 'onWritten'>,
  signal: AbortSignal,
): AsyncGenerator<Offers> {
  await archive.loaded();
  const changed = new Map<string, LogId>();
  let wake = (): void => undefined;
  const onAbort = (): void => wake();
  const isOverrun = (): boolean => changed.size > archive.settings.maxLogs;
  const unsubscribe = archive.onWritten(({ jobId, attempt }) => {
    if (!isOverrun()) changed.set(keyOf({ jobId, attempt }), { jobId, attempt });
    wake();
  });
  signal.addEventListener('abort', onAbort);
  function* pages(ids: readonly LogId[], isBacklog: boolean): Generator<Offers> {
    for (let from = 0; from < ids.length; from += LOGS_PER_MESSAGE) {
      const logs = ids.slice(from, from + LOGS_PER_MESSAGE).flatMap((id) => archive.index.get(id) ?? []);
      yield { logs: logs.map(offerOf), isBacklog };
    }
  }
  try {
    const oldestFirst = archive.index.all().sort((left, right) => left.writtenAtMs - right.writtenAtMs);
    yield* pages(oldestFirst, true);
    oldestFirst.length = 0;
    while (!signal.aborted && !isOverrun()) {
      if (changed.size === 0) await new Promise<void>((resolve) => (wake = resolve));
      const ids = [...changed.values()];
      changed.clear();
      yield* pages(ids, false);
    }
  } finally {
    unsubscribe();
    signal.removeEventListener('abort', onAbort);
  }
}

function offerOf(log: Manifest): OfferedLog {
  const { jobId, attempt, queue, complete, writtenAtMs } = log;
  return { jobId, attempt, queue, complete, writtenAtMs, end: endOf(log) };
}
