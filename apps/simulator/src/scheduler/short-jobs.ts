import type { JobSpec } from '@synod/jobs';
import type { SeededRandom } from '@synod/testkit';
import { commandLine } from './process-table.js';
import { PLAIN } from './workflow-shapes.js';

/** Longer than a prefetched attempt may wait. */
const LONG_MS = 700;
/** How many of the single commands are long. They come last, and are enough to fill any worker that prefetches them. */
const LONG_COMMANDS = 15;

/** Creates an array whose tasks are short enough to be prefetched. */
export function shortArray(random: SeededRandom, size: number): JobSpec {
  return { ...command(random.integer(2, 20)), array: { size, maxRunning: 0, maxFailed: 0 } };
}

/** Creates single commands of one kind that are short at first, and then unexpectedly long. */
export function shortThenLong(random: SeededRandom, size: number): JobSpec[] {
  const firstLong = size - LONG_COMMANDS;
  return Array.from({ length: size }, (_, index) => command(index < firstLong ? random.integer(2, 20) : LONG_MS));
}

function command(durationMs: number): JobSpec {
  const args = commandLine(durationMs, 0, false);
  const task = { kind: 'exec', command: 'short', args, env: {}, cwd: '', stdin: '', user: '' } as const;
  return { ...PLAIN, queue: 'default', task };
}
