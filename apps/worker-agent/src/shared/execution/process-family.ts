import { existsSync, readFileSync } from 'node:fs';
import type { Logger } from '@synod/base';
import { searchEnvironments } from '../platform/environments.js';
import { allPids, livingProcesses, type ProcessFacts } from '../platform/process-table.js';

/** One of the processes of an attempt. */
export type FamilyMember = Pick<ProcessFacts, 'pid' | 'group' | 'startTicks'>;

/** The traits that identify the processes of an attempt. */
export interface FamilyTraits {
  /** The pid of the attempt's first process, which is the leader of the attempt's Unix session. 0 if unknown. */
  readonly leader: number;
  /** A `NAME=value` entry that every process of the attempt inherits, unless it clears its environment. */
  readonly mark: string;
  /**
   * The attempt's processes that an earlier scan found. They are remembered because a scan might not recognize them
   * again. A process that cleared its environment is recognized only by its parent, and that parent may have exited
   * since.
   */
  readonly seen?: readonly FamilyMember[];
}

const VARIABLE = 'SYNOD_ATTEMPT_DIR';

/** The environment variable that marks all processes of an attempt. Its value is unique on this host. */
export function familyVariable(attemptRoot: string): Readonly<Record<string, string>> {
  return { [VARIABLE]: `${attemptRoot}/` };
}

export function familyMark(attemptRoot: string): string {
  return `${VARIABLE}=${attemptRoot}/`;
}

/** The living processes of this host at one moment. */
export class ProcessSnapshot {
  readonly #living = livingProcesses();
  readonly #marks = searchEnvironments(
    VARIABLE,
    this.#living.map((it) => it.pid),
  );

  /**
   * Finds all processes of an attempt. A process belongs to the attempt if it is in the attempt's Unix session or has
   * the attempt's marker in its environment. So does any child of such a process, and any process that shares a session
   * with one. The calling process is never included.
   */
  familyOf({ leader, mark, seen = [] }: FamilyTraits): ProcessFacts[] {
    const sessions = new Set(leader === 0 ? [] : [leader]);
    const parents = new Set<number>();
    const known = new Set(seen.map(identityOf));
    const isMember = (it: ProcessFacts): boolean =>
      sessions.has(it.session) ||
      parents.has(it.parent) ||
      known.has(identityOf(it)) ||
      this.#marks.entries.get(it.pid) === mark;
    const others = new Set(this.#living.filter((it) => it.pid !== process.pid));
    const family: ProcessFacts[] = [];
    for (let size = -1; size !== family.length;) {
      size = family.length;
      for (const it of others) {
        if (!isMember(it)) continue;
        others.delete(it);
        family.push(it);
        parents.add(it.pid);
        // Other processes in the same Unix session belong to the attempt too. Session 0 is an exception: inside a
        // container, every session that started outside has id 0, so unrelated processes share that id.
        if (it.session !== 0) sessions.add(it.session);
      }
    }
    return family;
  }

  /**
   * The processes that may be daemons of an attempt, but whose marker can't be read. A child of this process is no
   * daemon, and is briefly unreadable while it switches to a job's user.
   */
  unidentified(): ProcessFacts[] {
    const denied = new Set(this.#marks.denied);
    return this.#living.filter((it) => denied.has(it.pid) && it.pid !== 1 && it.parent !== process.pid);
  }
}

/** Returns a function that takes a snapshot, and warns once of each process that might escape the end of its attempt. */
export function snapshotTaker(log: Logger): () => ProcessSnapshot {
  let reported = new Set<string>();
  return () => {
    const snapshot = new ProcessSnapshot();
    const unidentified = snapshot.unidentified();
    const pids = unidentified.filter((it) => !reported.has(identityOf(it))).map((it) => it.pid);
    reported = new Set(unidentified.map(identityOf));
    if (pids.length > 0) {
      log.warn(
        { pids },
        "the environment of these processes can't be read, so any that is a daemon of a stopped job keeps running: " +
          'run the agent as root with CAP_SYS_PTRACE, or with --cgroup',
      );
    }
    return snapshot;
  };
}

function identityOf({ pid, startTicks }: FamilyMember): string {
  return `${pid}/${startTicks}`;
}

/**
 * Returns the live processes in the Unix session of `leader`. Pass `isYoung` if the session started recently: only pids
 * issued after the leader's are then scanned, which is faster.
 */
export function sessionOf(leader: number, isYoung: boolean): ProcessFacts[] {
  const pids = isYoung ? pidsSince(leader) : allPids();
  return livingProcesses(pids).filter((it) => it.session === leader);
}

/** The pids issued after `first`. The kernel counts upward and wraps around at its maximum. */
export function pidsSince(first: number): number[] {
  const newest = Number(readFileSync('/proc/loadavg', 'utf8').trim().split(' ').at(-1));
  const count = newest - first;
  // Usually only a few pids were issued since `first`. Checking each of them is then faster than listing /proc. Most
  // are gone again, and asking for those is much cheaper than the error that reading their details would throw.
  if (count >= 0 && count < 100) {
    return Array.from({ length: count }, (_, at) => first + 1 + at).filter((pid) => existsSync(`/proc/${pid}`));
  }
  return allPids().filter((it) => (newest >= first ? it > first && it <= newest : it > first || it <= newest));
}
