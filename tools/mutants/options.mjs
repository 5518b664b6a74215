// The command line of `npm run mutants`.
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';

export const HELP = `npm run mutants -- [--only P4,id,…] [--seeds N] [--jobs N] [--json FILE] [--markdown FILE] [--anchors]

Applies each mutant (a small, quiet change of the source for one of the pitfalls) on its own, until something kills it: a seed of the
simulator, a test, a scenario. The working tree is never touched.

  --only LIST      only these pitfalls or mutants, by name
  --seeds N        the most simulator seeds per mutant, starting at seed 1 (default 500)
  --jobs N         mutants at a time (default: the number of processors)
  --json FILE      also write the report to FILE as JSON
  --markdown FILE  write the table to FILE: between its marks <!-- mutants:begin --> and <!-- mutants:end -->, or as a new file
  --anchors        only check that every mutant still matches the source
  --help           show this

Status 0 when every mutant was quiet and died, and every control survived; 1 when not; 2 when the arguments are wrong.
`;

/** Parses the arguments. Throws an `Error` that explains any invalid one. */
export function parseOptions(argv) {
  const { values } = parseArgs({
    args: argv,
    options: {
      only: { type: 'string' },
      seeds: { type: 'string', default: '500' },
      jobs: { type: 'string', default: String(availableParallelism()) },
      json: { type: 'string' },
      markdown: { type: 'string' },
      anchors: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  return {
    ...values,
    only: values.only?.split(',').map((name) => name.trim()),
    seeds: integer('seeds', values.seeds, 1, 1_000_000),
    jobs: integer('jobs', values.jobs, 1, 256),
  };
}

function integer(name, text, min, max) {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < min || value > max) {
    throw new Error(`--${name} must be an integer from ${min} to ${max}, not '${text}'`);
  }
  return value;
}

/**
 * Returns the mutants that the options select. Throws if a given name is neither a mutant's id nor a bug category such
 * as `P14`.
 */
export function selected(mutants, { only }) {
  if (only === undefined) return mutants;
  const unknown = only.filter((name) => !mutants.some(({ id, pitfall }) => name === id || name === pitfall));
  if (unknown.length > 0) throw new Error(`no mutant and no pitfall is called ${unknown.join(', ')}`);
  return mutants.filter(({ id, pitfall }) => only.includes(id) || only.includes(pitfall));
}
