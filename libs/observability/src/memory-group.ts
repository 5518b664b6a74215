import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { dirname, join } from 'node:path';

/** A control group that limits memory. Both methods read the group's current values, and never throw. */
export interface MemoryGroup {
  /** Infinity if the limit has been lifted. */
  limitBytes(): number;
  /** The memory that the kernel can't reclaim without swap. Cached files don't count. */
  usedBytes(): number;
}

const VERSION_1 = {
  mount: 'sys/fs/cgroup/memory',
  limitFile: 'memory.limit_in_bytes',
  usedLines: /^(?:total_rss|total_shmem) (\d+)$/gm,
};
const VERSION_2 = {
  mount: 'sys/fs/cgroup',
  limitFile: 'memory.max',
  usedLines: /^(?:anon|shmem|sock|kernel_stack|pagetables|slab_unreclaimable) (\d+)$/gm,
};

/** Version 1 shows a missing limit as a number just below 2^63. */
const UNLIMITED_FROM_BYTES = 2 ** 62;

/** The memory of the machine, or the limit of this process's container or control group if that is lower. */
export function usableMemoryBytes(): number {
  const groupBytes = limitingMemoryGroup()?.limitBytes() ?? Infinity;
  return Math.min(totalmem(), process.constrainedMemory() || Infinity, groupBytes);
}

/**
 * Finds the group with the lowest memory limit among this process's control group and the groups above it. Node reads
 * only the process's own group, and so misses a limit on a systemd slice or a pod. Tests pass another `root` for the
 * file system.
 */
export function limitingMemoryGroup(root = '/'): MemoryGroup | undefined {
  const groups = readText(join(root, 'proc/self/cgroup'));
  const [, version1Path] = /^\d+:memory:(.*)$/m.exec(groups) ?? [];
  const [, version2Path = '/'] = /^0::(.*)$/m.exec(groups) ?? [];
  const version = version1Path === undefined ? VERSION_2 : VERSION_1;
  let lowest: MemoryGroup | undefined;
  for (let path = version1Path ?? version2Path; ; path = dirname(path)) {
    const group = groupIn(join(root, version.mount, path), version);
    if (group.limitBytes() < (lowest?.limitBytes() ?? Infinity)) lowest = group;
    if (path === dirname(path)) return lowest;
  }
}

function groupIn(directory: string, { limitFile, usedLines }: typeof VERSION_2): MemoryGroup {
  return {
    limitBytes() {
      // A group without a limit has the word `max`, or no such file.
      const bytes = Number(readText(join(directory, limitFile)));
      return bytes > 0 && bytes < UNLIMITED_FROM_BYTES ? bytes : Infinity;
    },
    usedBytes() {
      const lines = [...readText(join(directory, 'memory.stat')).matchAll(usedLines)];
      return lines.reduce((sum, [, bytes]) => sum + Number(bytes), 0);
    },
  };
}

/** Returns an empty text for a file that is missing or unreadable. */
export function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
