import type { JobRecord } from '../../model/records/jobs/job.js';
import type { Command, CommandType } from '../../model/commands/commands.js';
import type { JobsView } from '../../state-machine/state-machine-port.js';
import type { Dice } from '../dice.spec-support.js';

/** What a generator knows when it creates a command. */
export interface Situation {
  readonly dice: Dice;
  readonly view: JobsView;
  /** The timestamp that the command will have. */
  readonly nowMs: number;
  /** The finished jobs that have moved from the state to the history, oldest first. */
  readonly retired: readonly JobRecord[];
}

/**
 * For each of these command types, a function that creates a random command. The command must be one that a
 * coordinator could have proposed, but it may be outdated or name something that doesn't exist.
 */
export type Generators<Types extends CommandType> = {
  readonly [Type in Types]: (situation: Situation) => Extract<Command, { readonly type: Type }>;
};

// Some names are another name plus a slash and a suffix, to catch checkpoint keys that collide because they are built
// by appending to a name.
export const WORKERS = ['w1', 'w1/x', 'w2', 'w3', 'w4'] as const;
export const SCHEDULES = ['backup', 'backup/x', 'mail'] as const;
export const QUEUES = ['default', 'urgent', 'urgent/x'] as const;
export const NODES = ['n1', 'n1/x', 'n2', 'n3', 'n4'] as const;

/** Whether to use a feature that starts at `level`. Below that level, the answer is always no. */
export function uses({ dice, view }: Situation, level: number, probability: number): boolean {
  return view.featureLevel >= level && dice.chance(probability);
}

/** Picks a job in the state, if possible one that `suits`. */
export function someJob({ dice, view }: Situation, suits: (job: JobRecord) => boolean): JobRecord | undefined {
  const jobs = [false, true].flatMap((childJobs) => view.listJobs({ states: [], queue: '', childJobs }, undefined, 30));
  return (dice.chance(0.85) ? dice.pick(jobs.filter(suits)) : undefined) ?? dice.pick(jobs);
}

/** Returns the job's id, or sometimes an id that no job has. */
export function idOf({ dice }: Situation, job: JobRecord | undefined): string {
  return dice.chance(0.05) ? 'j0700000000zz0000' : (job?.jobId ?? 'nobody');
}

/** Usually returns the current revision, and sometimes the one before. */
export function seenRevision({ dice }: Situation, revision = 0): number {
  return dice.chance(0.1) ? Math.max(0, revision - 1) : revision;
}

/** Returns labels. Some have names that plain JavaScript objects treat specially, such as `__proto__` and `10`. */
export function someLabels({ dice }: Situation): Readonly<Record<string, string>> {
  if (dice.chance(0.25)) return {};
  return Object.fromEntries([
    ['zone', dice.pick(['a', 'b'])],
    ['__proto__', dice.pick(['0', '1'])],
    ['10', 'x'],
  ]);
}
