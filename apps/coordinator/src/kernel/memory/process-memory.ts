import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { getHeapStatistics } from 'node:v8';

/** What a coordinator's process may use. */
export interface ProcessMemory {
  /** The memory of the machine, or the limit of the container if that is lower. */
  readonly memoryBytes: number;
  /** The most that the JavaScript heap may grow to. */
  readonly heapLimitBytes: number;
}

export function processMemory(): ProcessMemory {
  return {
    memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Infinity, inheritedMemoryLimit()),
    heapLimitBytes: getHeapStatistics().heap_size_limit,
  };
}

/**
 * Returns the lowest memory limit of this process's control group and the groups above it, or Infinity. Node reads only
 * the process's own group, and so misses a limit on a systemd slice. Tests pass another `root` for the file system.
 */
export function inheritedMemoryLimit(root = '/'): number {
  const groups = readText(join(root, 'proc/self/cgroup'));
  const [, version1Path] = /^\d+:memory:(.*)$/m.exec(groups) ?? [];
  const [, version2Path = '/'] = /^0::(.*)$/m.exec(groups) ?? [];
  const mount = join(root, 'sys/fs/cgroup', version1Path === undefined ? '' : 'memory');
  const file = version1Path === undefined ? 'memory.max' : 'memory.limit_in_bytes';
  let lowest = Infinity;
  for (let path = version1Path ?? version2Path; ; path = dirname(path)) {
    // A group without a limit has the word `max`, or no such file.
    lowest = Math.min(lowest, Number(readText(join(mount, path, file))) || Infinity);
    if (path === dirname(path)) return lowest;
  }
}

/** Returns an empty text for a file that is missing or unreadable. */
function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
