import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { errnoOf } from './platform.js';

/**
 * Tells a process apart from a later one with the same pid. It consists of the machine's boot id and the process's
 * start time. On a system without /proc it is empty. An empty identity matches no process, so the wrong process is
 * never signalled.
 */
export type ProcessIdentity = string;

/** A process as /proc describes it. */
export interface ProcessFacts {
  readonly pid: number;
  readonly state: string;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  readonly startTicks: string;
}

let bootId: string | undefined;

function currentBoot(): string {
  if (bootId === undefined) {
    try {
      bootId = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    } catch {
      bootId = '';
    }
  }
  return bootId;
}

/**
 * Reads a process's details from /proc. Returns undefined if the process is gone. Throws on other read errors, such as
 * running out of file descriptors.
 */
function processFacts(pid: number): ProcessFacts | undefined {
  const stat = readStat(pid);
  if (stat === undefined) return undefined;
  const fields = fieldsOf(stat);
  const [state = '', parent, group, session] = fields;
  const numbers = { parent: Number(parent), group: Number(group), session: Number(session) };
  return { pid, state, ...numbers, startTicks: fields[19] ?? '' };
}

function fieldsOf(stat: string): string[] {
  // The command name is in parentheses and may contain anything, so parse from the last closing parenthesis.
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

const GONE_OR_FORBIDDEN = new Set(['ENOENT', 'ESRCH', 'EACCES', 'EPERM']);

function readStat(pid: number): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/stat`, 'utf8');
  } catch (error) {
    if (GONE_OR_FORBIDDEN.has(errnoOf(error))) return undefined;
    throw error;
  }
}

function isEnded(facts: ProcessFacts): boolean {
  return facts.state === 'Z' || facts.state === 'X';
}

export function parentOf(pid: number): number | undefined {
  return processFacts(pid)?.parent;
}

/** The kernel's flag PF_FORKNOEXEC. */
const FORKED_WITHOUT_EXEC = 0x40;

/** Whether the process has executed a program since it was forked. False if it is gone. */
export function hasExecuted(pid: number): boolean {
  const stat = readStat(pid);
  return stat !== undefined && (Number(fieldsOf(stat)[6]) & FORKED_WITHOUT_EXEC) === 0;
}

export function processIdentity(pid: number): ProcessIdentity {
  const facts = processFacts(pid);
  return facts === undefined ? '' : `${currentBoot()}/${facts.startTicks}`;
}

/** Whether the process with this pid and identity is still alive. A zombie is not. */
export function isSameProcess(pid: number, identity: ProcessIdentity): boolean {
  const facts = processFacts(pid);
  return (
    facts !== undefined && !isEnded(facts) && identity !== '' && identity === `${currentBoot()}/${facts.startTicks}`
  );
}

/** Lists all pids, or none without /proc. Throws if /proc can't be read. */
export function allPids(): number[] {
  if (!existsSync('/proc')) return [];
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => Number.isInteger(pid));
}

/** Describes the given processes, leaving out zombies and processes that are gone. */
export function livingProcesses(pids: readonly number[] = allPids()): ProcessFacts[] {
  return pids.flatMap((pid) => {
    const facts = processFacts(pid);
    return facts === undefined || isEnded(facts) ? [] : [facts];
  });
}

/** Sends a signal to every process in a process group. Returns false if the group no longer exists. */
export function signalGroup(group: number, signal: NodeJS.Signals | 0): boolean {
  try {
    process.kill(-group, signal);
    return true;
  } catch (error) {
    // EPERM means that the process group exists but belongs to another user.
    return errnoOf(error) === 'EPERM';
  }
}
