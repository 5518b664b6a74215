import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { readText } from './memory-group.js';

/**
 * Looks up a process by its pid. Each method returns undefined if the process is gone, is a zombie, or can't be seen.
 * It throws if this process is short of a resource, such as file descriptors.
 */
export interface ProcessLookup {
  /** An opaque text that tells the process apart from later ones with the same pid, until the host restarts. */
  startTime(pid: number): string | undefined;
  /** The program and its arguments, separated by spaces. */
  commandLine(pid: number): string | undefined;
}

/** Whether this host has Linux's /proc. macOS doesn't. */
export const HAS_PROC = existsSync('/proc/self/stat');

const GONE_OR_FORBIDDEN = new Set(['ENOENT', 'ESRCH', 'EACCES', 'EPERM']);

/** Changes whenever the host restarts. Empty on a host without /proc. */
export const BOOT_ID = readText('/proc/sys/kernel/random/boot_id').trim();

/** Reads a file of /proc/PID. Returns undefined if the process is gone or can't be seen, and throws on other errors. */
export function readProcFile(pid: number, name: string): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch (error) {
    if (GONE_OR_FORBIDDEN.has((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}

/** Reads /proc. A start time is the number of clock ticks since the host started. */
export const procLookup: ProcessLookup = {
  startTime(pid) {
    const stat = readProcFile(pid, 'stat');
    // The program's name is in parentheses and may contain anything, so count the fields from the last parenthesis.
    const fields = stat?.slice(stat.lastIndexOf(')') + 2).split(' ') ?? [];
    return fields[0] === 'Z' || fields[0] === 'X' ? undefined : fields[19];
  },
  commandLine: (pid) => readProcFile(pid, 'cmdline')?.replaceAll('\0', ' ').trim() || undefined,
};

/** Runs `ps`, which takes some milliseconds. A start time is a date, to the second. */
export const psLookup: ProcessLookup = {
  startTime: (pid) => askPs(pid, 'lstart'),
  commandLine: (pid) => askPs(pid, 'args'),
};

/** The lookup that works on this host. */
export const processLookup: ProcessLookup = HAS_PROC ? procLookup : psLookup;

function askPs(pid: number, column: string): string | undefined {
  const { error, stdout } = spawnSync('/bin/ps', ['-ww', '-o', 'state=', '-o', `${column}=`, '-p', String(pid)], {
    encoding: 'utf8',
    // Every process must get the same text for a date, whatever its own language and time zone are.
    env: { LC_ALL: 'C', TZ: 'UTC0' },
  });
  if ((error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT') return undefined;
  if (error !== undefined) throw error;
  const [, state = '', value] = /^(\S+)\s+(.*)$/s.exec(stdout.trim()) ?? [];
  return state.startsWith('Z') ? undefined : value;
}
