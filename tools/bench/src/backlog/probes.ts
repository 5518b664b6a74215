import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { untilWithin } from '@synod/e2e';
import type { LocalCluster } from '@synod/e2e';

const COLLECTION_LIMIT_MS = 60_000;

/** A `coordinatorWrapper` that preloads the programs which `heapMib` and `longestTurnMs` need. */
export function withProbes(id: string, directory: string): string[] {
  return [
    'env',
    `NODE_OPTIONS=--require "${join(__dirname, 'turn-probe.cjs')}" --require "${join(__dirname, 'heap-probe.cjs')}"`,
    `SYNOD_BENCH_TURNS_FILE=${join(directory, `${id}.turns`)}`,
    `SYNOD_BENCH_HEAP_FILE=${join(directory, `${id}.heap`)}`,
  ];
}

/** The size of a coordinator's JavaScript heap after a full garbage collection. */
export function heapMib(cluster: LocalCluster, id: string): Promise<number> {
  return probedHeapMib(cluster.process(id).pid, join(cluster.directory, `${id}.heap`));
}

/** The same size for any process that has preloaded the heap probe, which writes to `file`. */
export function probedHeapMib(pid: number, file: string): Promise<number> {
  writeFileSync(file, '');
  process.kill(pid, 'SIGUSR2');
  const read = () => Promise.resolve(Number(readFileSync(file, 'utf8')) / 2 ** 20 || undefined);
  return untilWithin('a garbage collection', read, COLLECTION_LIMIT_MS);
}

/** Does `work`, and returns the CPU time of the longest turn of a coordinator's event loop meanwhile. */
export async function longestTurnMs(cluster: LocalCluster, id: string, work: () => Promise<unknown>): Promise<number> {
  const file = join(cluster.directory, `${id}.turns`);
  writeFileSync(file, '');
  await work();
  return readFileSync(file, 'utf8')
    .split('\n')
    .reduce((longest, line) => Math.max(longest, Number(line)), 0);
}
