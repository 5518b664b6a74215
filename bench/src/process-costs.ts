import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';

const CLOCK_TICKS = Number(execFileSync('getconf', ['CLK_TCK'], { encoding: 'utf8' }));

/** The user and system CPU time of all threads of a process. Like everything in this file, it works only on Linux. */
export function cpuSeconds(pid: number): number {
  const stat = readFileSync(`/proc/${String(pid)}/stat`, 'utf8');
  // Skip the process name in parentheses, which may contain spaces. User and system time are fields 14 and 15.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / CLOCK_TICKS;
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
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => {
      try {
        const commandLine = readFileSync(`/proc/${String(pid)}/cmdline`, 'utf8');
        return words.every((word) => commandLine.includes(word)) && readlinkSync(`/proc/${String(pid)}/exe`) !== '';
      } catch {
        // The process has exited, or is a kernel thread.
        return false;
      }
    });
}
