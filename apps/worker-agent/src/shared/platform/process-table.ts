import { readdirSync } from 'node:fs';
import { BOOT_ID, HAS_PROC, processLookup, readProcFile } from '@synod/observability';
import { errnoOf } from './platform.js';

/**
 * Tells a process apart from a later one with the same pid. It consists of the machine's boot id, if it has one, and
 * the process's start time. It is empty if the start time is unknown. An empty identity matches no process, so the
 * wrong process is never signalled.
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

/**
 * Reads a process's details from /proc. Returns undefined if the process is gone. Throws on other read errors, such as
 * running out of file descriptors.
 */
function processFacts(pid: number): ProcessFacts | undefined {
  const stat = readProcFile(pid, 'stat');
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
  const stat = readProcFile(pid, 'stat');
  return stat !== undefined && (Number(fieldsOf(stat)[6]) & FORKED_WITHOUT_EXEC) === 0;
}

export function processIdentity(pid: number): ProcessIdentity {
  // Read /proc directly where it exists, because a command that has just exited must still get its identity.
  const startTime = HAS_PROC ? processFacts(pid)?.startTicks : processLookup.startTime(pid);
  return startTime === undefined ? '' : `${BOOT_ID}/${startTime}`;
}

/** Whether the process with this pid and identity is still alive. A zombie is not. */
export function isSameProcess(pid: number, identity: ProcessIdentity): boolean {
  const startTime = processLookup.startTime(pid);
  return startTime !== undefined && identity === `${BOOT_ID}/${startTime}`;
}

/** Lists all pids, or none without /proc. Throws if /proc can't be read. */
export function allPids(): number[] {
  if (!HAS_PROC) return [];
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
