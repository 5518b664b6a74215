import { spawnSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { HAS_PROC } from '@synod/observability';
import { errnoOf } from './platform.js';

/** The result of looking for one variable in the environments that processes were started with. */
export interface VariableSearch {
  /** The `NAME=value` entry of each process that has the variable, by pid. */
  readonly entries: Map<number, string>;
  /** The processes whose environment can't be read, although this process could have started them. */
  readonly denied: number[];
}

interface Owner {
  readonly uid: number;
  readonly gid: number;
}

const CAP_SYS_PTRACE = 1n << 19n;

/** The time limit of one `grep`. It runs as a job's user, so a job could suspend it. */
const GREP_TIMEOUT_MS = 1_000;

/**
 * Whether this process is root without CAP_SYS_PTRACE, as in most containers. It can then start processes as other
 * users, but only those users can read the environments of these processes.
 */
export function isRootWithoutPtrace(): boolean {
  if (!HAS_PROC || process.getuid?.() !== 0) return false;
  const [, effective = '0'] = /^CapEff:\s*(\w+)/m.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
  return (BigInt(`0x${effective}`) & CAP_SYS_PTRACE) === 0n;
}

/**
 * Looks for a variable in the environments of the given processes. Processes that are gone are left out. Throws on
 * other read errors, such as running out of file descriptors.
 */
export function searchEnvironments(name: string, pids: readonly number[]): VariableSearch {
  const search: VariableSearch = { entries: new Map(), denied: [] };
  const ownUid = process.getuid?.();
  const ofOtherUsers = new Map<string, { owner: Owner; pids: number[] }>();
  for (const pid of pids) {
    const environment = readEnvironment(pid);
    if (environment !== 'denied') {
      const entry = environment.find((it) => it.startsWith(`${name}=`));
      if (entry !== undefined) search.entries.set(pid, entry);
      continue;
    }
    const owner = ownerOf(pid);
    if (owner === undefined) continue;
    if (owner.uid === ownUid) {
      search.denied.push(pid);
    } else if (ownUid === 0) {
      const key = `${owner.uid}:${owner.gid}`;
      const group = ofOtherUsers.get(key) ?? { owner, pids: [] };
      group.pids.push(pid);
      ofOtherUsers.set(key, group);
    }
  }
  for (const group of ofOtherUsers.values()) searchAs(group.owner, name, group.pids, search);
  return { entries: search.entries, denied: search.denied.filter(hasMemory) };
}

function environFile(pid: number): string {
  return `/proc/${pid}/environ`;
}

function isGone(error: unknown): boolean {
  return ['ENOENT', 'ESRCH'].includes(errnoOf(error));
}

function readEnvironment(pid: number): string[] | 'denied' {
  try {
    return readFileSync(environFile(pid), 'utf8').split('\0');
  } catch (error) {
    if (isGone(error)) return [];
    if (['EACCES', 'EPERM'].includes(errnoOf(error))) return 'denied';
    throw error;
  }
}

/** False for a kernel thread and for a process that is exiting. Both deny access, but have no environment to hide. */
function hasMemory(pid: number): boolean {
  try {
    return readFileSync(`/proc/${pid}/cmdline`).length > 0;
  } catch (error) {
    if (isGone(error)) return false;
    throw error;
  }
}

function ownerOf(pid: number): Owner | undefined {
  try {
    return statSync(`/proc/${pid}`);
  } catch (error) {
    if (isGone(error)) return undefined;
    throw error;
  }
}

/**
 * Searches as the owner of the processes, and adds the findings to `search`. A child process does the reading, because
 * changing this process's own user would also affect the file operations of its other threads.
 */
function searchAs({ uid, gid }: Owner, name: string, pids: readonly number[], search: VariableSearch): void {
  const { error, status, stdout, stderr } = spawnSync('grep', ['-azH', `^${name}=`, ...pids.map(environFile)], {
    uid,
    gid,
    cwd: '/',
    env: { PATH: process.env['PATH'] },
    encoding: 'utf8',
    timeout: GREP_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  // Status 1 means that nothing matched. Status 2 is expected if `grep` names the files that it couldn't read.
  const hasSearched =
    error === undefined && (status === 0 || status === 1 || (status === 2 && stderr.includes('/proc/')));
  if (!hasSearched) {
    search.denied.push(...pids);
    return;
  }
  for (const line of stdout.split('\0')) {
    const [, pid, entry] = /^\/proc\/(\d+)\/environ:(.*)$/s.exec(line) ?? [];
    if (entry !== undefined) search.entries.set(Number(pid), entry);
  }
  search.denied.push(...pids.filter((pid) => stderr.includes(`${environFile(pid)}: Permission denied`)));
}
