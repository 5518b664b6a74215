import { path } from '../api/paths.js';
import { Problem } from '../api/problem.js';
import { read } from '../api/requests.js';
import type { Queue, QueueList } from '../api/types.js';
import { useLive, type Live } from '../live/use-live.js';

export function useQueues(): Live<QueueList> {
  return useLive('/v1/queues', ['queues', 'jobs'], { idleMs: 10_000 });
}

export function useQueue(name: string): Live<Queue> {
  return useLive(`queue ${name}`, ['queues', 'jobs'], { idleMs: 10_000, load: (stop) => loadQueue(name, stop) });
}

/** Queues don't have to be created first, so an unknown queue is shown as empty and unlimited. */
export function emptyQueue(queue: string): Queue {
  const counts = { waiting: 0, ready: 0, running: 0, deadLetters: 0, waitingForKey: 0, readyByPriority: {} };
  return { queue, settings: undefined, limits: [], paused: false, pauseReason: '', revision: '0', ...counts };
}

async function loadQueue(name: string, stop: AbortSignal): Promise<Queue> {
  try {
    return await read<Queue>(path`/v1/queues/${name}`, stop);
  } catch (error) {
    if (!(error instanceof Problem) || error.status !== 404) throw error;
    return emptyQueue(name);
  }
}
