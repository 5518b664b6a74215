import { readFileSync } from 'node:fs';
import { allPids, environmentOf, livingProcesses, type ProcessFacts } from '../platform/process-table.js';

/** One of the processes of an attempt. */
export type FamilyMember = Pick<ProcessFacts, 'pid' | 'group' | 'startTicks'>;

/** What the processes of an attempt are recognised by. */
export interface FamilyTraits {
  /** Their first process, which leads a session; 0 when it is not known. */
  readonly leader: number;
  /** `NAME=value` that stands in the environment of each, unless it was cleared. */
  readonly mark: string;
  /** Who was seen before: what bears no mark is known by its parent, which may have gone since. */
  readonly seen?: readonly FamilyMember[];
}

const VARIABLE = 'SYNOD_ATTEMPT_DIR';

/**
 * The variable that marks all processes of the attempt that has this directory. No other attempt on this host has it.
 */
export function familyVariable(attemptRoot: string): Readonly<Record<string, string>> {
  return { [VARIABLE]: `${attemptRoot}/` };
}

export function familyMark(attemptRoot: string): string {
  return `${VARIABLE}=${attemptRoot}/`;
}

/** The living processes of this host at one moment. */
export class ProcessSnapshot {
  readonly #living = livingProcesses();
  readonly #environments = new Map<number, readonly string[]>();

  /**
   * All that an attempt started, wherever they went: who is in its session, bears its mark, or descends from such a process. A
   * session that one of them is in holds nobody else. Never this process itself.
   */
  familyOf({ leader, mark, seen = [] }: FamilyTraits): ProcessFacts[] {
    const sessions = new Set(leader === 0 ? [] : [leader]);
    const parents = new Set<number>();
    const known = new Set(seen.map(identityOf));
    const isOfIt = (it: ProcessFacts): boolean =>
      sessions.has(it.session) ||
      parents.has(it.parent) ||
      known.has(identityOf(it)) ||
      this.#environment(it.pid).includes(mark);
    const others = new Set(this.#living.filter((it) => it.pid !== process.pid));
    const family: ProcessFacts[] = [];
    for (let size = -1; size !== family.length;) {
      size = family.length;
      for (const it of others) {
        if (!isOfIt(it)) continue;
        others.delete(it);
        family.push(it);
        parents.add(it.pid);
        // 0 is any session that began outside of this container.
        if (it.session !== 0) sessions.add(it.session);
      }
    }
    return family;
  }

  #environment(pid: number): readonly string[] {
    let environment = this.#environments.get(pid);
    if (environment === undefined) this.#environments.set(pid, (environment = environmentOf(pid)));
    return environment;
  }
}

function identityOf({ pid, startTicks }: FamilyMember): string {
  return `${pid}/${startTicks}`;
}

/** Who lives in a session. `isYoung`: it began a moment ago, so that few processes have to be looked at. */
export function sessionOf(leader: number, isYoung: boolean): ProcessFacts[] {
  const pids = isYoung ? pidsSince(leader) : allPids();
  return livingProcesses(pids).filter((it) => it.session === leader);
}

/** The pids that were given to processes after this one. The kernel counts up, and begins anew at the highest. */
function pidsSince(first: number): number[] {
  const newest = Number(readFileSync('/proc/loadavg', 'utf8').trim().split(' ').at(-1));
  const count = newest - first;
  // Mostly a few: to try each is quicker than to list all there are.
  if (count >= 0 && count < 100) return Array.from({ length: count }, (_, at) => first + 1 + at);
  return allPids().filter((it) => (newest >= first ? it > first && it <= newest : it > first || it <= newest));
}
