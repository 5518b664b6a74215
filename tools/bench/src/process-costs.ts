import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';

const CLOCK_TICKS = Number(execFileSync('getconf', ['CLK_TCK'], { encoding: 'utf8' }));
const QUIET_SAMPLE_MS = 200;
/** Processes count as idle when together they use at most this fraction of one core. */
const QUIET_LOAD = 0.2;
const MAX_QUIET_WAIT_MS = 5_000;

interface ProcessStat {
  readonly pid: number;
  readonly parentPid: number;
  readonly ownSeconds: number;
  /** The CPU time of the descendants that have exited and been waited for. */
  readonly reapedSeconds: number;
}

/** The user and system CPU time of all threads of a process. Like everything in this file, it works only on Linux. */
export function cpuSeconds(pid: number): number {
  return statOf(pid).ownSeconds;
}

/** The CPU time of the thread that runs a process's event loop. */
export function mainThreadSeconds(pid: number): number {
  return statOf(pid, `task/${String(pid)}/stat`).ownSeconds;
}

/**
 * The CPU time of the threads that a process has now. The scheduler counts it in nanoseconds, whereas `cpuSeconds` rises
 * in steps of 10 ms.
 */
export function threadsCpuSeconds(pid: number): number {
  const nanosecondsOf = (thread: string): number => {
    try {
      return parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'), 10);
    } catch {
      // The thread has exited.
      return 0;
    }
  };
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + nanosecondsOf(thread), 0) / 1e9;
}

/** The CPU time of a process's children that have exited. */
export function reapedCpuSeconds(pid: number): number {
  return statOf(pid).reapedSeconds;
}

/** The CPU time of a process and of its children that have exited. */
export function cpuSecondsWithReaped(pid: number): number {
  const { ownSeconds, reapedSeconds } = statOf(pid);
  return ownSeconds + reapedSeconds;
}

/** The CPU time of these processes and of all their descendants, whether running or exited. */
export function treeCpuSeconds(pids: readonly number[]): number {
  if (pids.length === 0) return 0;
  const stats = allStats();
  const sumOf = (roots: readonly ProcessStat[]): number =>
    roots.reduce((sum, { pid, ownSeconds, reapedSeconds }) => {
      const children = stats.filter(({ parentPid }) => parentPid === pid);
      return sum + ownSeconds + reapedSeconds + sumOf(children);
    }, 0);
  return sumOf(stats.filter(({ pid }) => pids.includes(pid)));
}

/**
 * Waits until the CPU time that `usedSeconds` returns has almost stopped growing. Background work then counts towards
 * the benchmark round that caused it, and doesn't slow down the next round.
 */
export async function untilQuiet(usedSeconds: () => number): Promise<void> {
  const giveUpAt = performance.now() + MAX_QUIET_WAIT_MS;
  while (performance.now() < giveUpAt) {
    const used = usedSeconds();
    const since = performance.now();
    await pause(QUIET_SAMPLE_MS);
    const load = (usedSeconds() - used) / ((performance.now() - since) / 1000);
    if (load <= QUIET_LOAD) return;
  }
}

export function descendantPids(parent: number): number[] {
  return allStats()
    .filter(({ parentPid }) => parentPid === parent)
    .flatMap(({ pid }) => [pid, ...descendantPids(pid)]);
}

function allStats(): ProcessStat[] {
  return allPids().flatMap((pid) => {
    try {
      return [statOf(pid)];
    } catch {
      // The process has exited.
      return [];
    }
  });
}

function statOf(pid: number, file = 'stat'): ProcessStat {
  const stat = readFileSync(`/proc/${String(pid)}/${file}`, 'utf8');
  // Skip the process name in parentheses, which may contain spaces. The fields are numbered as in proc(5).
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const field = (number: number): number => Number(fields[number - 3]);
  return {
    pid,
    parentPid: field(4),
    ownSeconds: (field(14) + field(15)) / CLOCK_TICKS,
    reapedSeconds: (field(16) + field(17)) / CLOCK_TICKS,
  };
}

function allPids(): number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number);
}

/** The process's current resident memory. */
export function memoryMib(pid: number): number {
  return statusMib(pid, 'VmRSS');
}

/** The process's resident memory without mapped files, whose pages the kernel can reclaim at any time. */
export function ownMemoryMib(pid: number): number {
  return statusMib(pid, 'RssAnon');
}

/** The process's peak resident memory since {@link forgetPeak} was called. */
export function peakMemoryMib(pid: number): number {
  return statusMib(pid, 'VmHWM');
}

/** Resets the kernel's record of the process's peak memory. */
export function forgetPeak(pid: number): void {
  writeFileSync(`/proc/${String(pid)}/clear_refs`, '5');
}

function statusMib(pid: number, field: string): number {
  const status = readFileSync(`/proc/${String(pid)}/status`, 'utf8');
  return Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(status)?.[1] ?? 0) / 1_024;
}

/** The pids of the processes whose command line contains all of these words. */
export function pidsOf(...words: readonly string[]): number[] {
  return allPids().filter((pid) => {
    try {
      const commandLine = readFileSync(`/proc/${String(pid)}/cmdline`, 'utf8');
      return words.every((word) => commandLine.includes(word)) && readlinkSync(`/proc/${String(pid)}/exe`) !== '';
    } catch {
      // The process has exited, or is a kernel thread.
      return false;
    }
  });
}
