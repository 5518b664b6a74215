import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { LAST_RELEASE } from '@synod/testkit';

export const USAGE = `Applies random logs to the state machine, and checks every entry. A seed determines one log.

Usage: npm run fuzz -- [--minutes N | --logs N] [--seed S] [--jobs N] [--crowded] [--pipelines]
                       [--against-release] [--out DIRECTORY]
       npm run fuzz -- --replay FILE

  --minutes N       how long to start new logs (default 1)
  --logs N          run this many logs instead, however long they take
  --seed S          the seed of the first log; later logs count up from it (default: a new one)
  --jobs N          how many logs run at once (default: the number of processors)
  --crowded         only logs with many more jobs than one entry may work on
  --pipelines       only logs that are mostly about schedules that wait for each other
  --against-release only logs that the last release can apply too, and its state machine must give the same results
  --all-fields      go on until every declared command and field has been accepted, and every situation has been
                    reached, or fail after 1,000 logs
  --out DIRECTORY   where to write the shrunk script of each fault (default dist/fuzz)
  --replay FILE     run such a script

Exits with 1 if there is a fault.
`;

export type FuzzerArguments = ReturnType<typeof parseArguments>;

/** Throws an error for the user if the arguments are invalid. */
export function parseArguments(argv: readonly string[]) {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      minutes: { type: 'string' },
      logs: { type: 'string' },
      seed: { type: 'string' },
      jobs: { type: 'string', default: String(availableParallelism()) },
      crowded: { type: 'boolean' },
      pipelines: { type: 'boolean' },
      'against-release': { type: 'boolean', default: false },
      'all-fields': { type: 'boolean', default: false },
      out: { type: 'string', default: 'dist/fuzz' },
      replay: { type: 'string' },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  if (values.minutes !== undefined && values.logs !== undefined) throw new Error('give --minutes or --logs, not both');
  const minutes = Number(values.minutes ?? 1);
  if (!(minutes > 0)) throw new Error(`--minutes must be a number above 0, not ${values.minutes}`);
  return {
    durationMs: values.logs === undefined ? minutes * 60_000 : Infinity,
    logs: values.logs === undefined ? Infinity : wholeNumber('logs', values.logs, 1),
    seed: values.seed === undefined ? randomInt(2 ** 40) : wholeNumber('seed', values.seed, 0),
    jobs: wholeNumber('jobs', values.jobs, 1),
    kind: {
      isCrowded: values.crowded,
      hasPipelines: values.pipelines,
      releaseCommit: values['against-release'] ? LAST_RELEASE.commit : undefined,
    },
    needsAllFields: values['all-fields'],
    directory: values.out,
    replayFile: values.replay,
    help: values.help,
  };
}

function wholeNumber(name: string, text: string, min: number): number {
  const value = /^\d{1,15}$/.test(text) ? Number(text) : -1;
  if (value < min) throw new Error(`--${name} must be a whole number from ${min}, of up to 15 digits, not ${text}`);
  return value;
}
