import { getHeapStatistics } from 'node:v8';
import { usableMemoryBytes } from '@synod/observability';

/** What a coordinator's process may use. */
export interface ProcessMemory {
  /** The memory of the machine, or the limit of the container if that is lower. */
  readonly memoryBytes: number;
  /** The most that the JavaScript heap may grow to. */
  readonly heapLimitBytes: number;
}

export function processMemory(): ProcessMemory {
  return {
    memoryBytes: usableMemoryBytes(),
    heapLimitBytes: getHeapStatistics().heap_size_limit,
  };
}
