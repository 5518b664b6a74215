import { availableParallelism, freemem, loadavg } from 'node:os';

/** The figures about its host that a worker sends with each heartbeat. */
export function hostLoad(): { readonly loadPerProcessor: number; readonly freeMemoryBytes: number } {
  return { loadPerProcessor: (loadavg()[0] ?? 0) / availableParallelism(), freeMemoryBytes: freemem() };
}
