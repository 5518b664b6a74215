import type { ArraySpec, JobOptions, Resources } from '@synod/client';
import { option, UsageError } from '@synod/config';
import { InvalidValue, parseAmount, parseIndexes, UnsupportedIndexes } from '@synod/job-file';
import { ARRAY_MAX_SIZE } from '@synod/wire';
import { Option } from 'commander';
import type { Command } from 'commander';
import { checked, flagParser } from '../flags/flags.js';

/**
 * The parsed command-line flags for job arrays and placement constraints, which must be converted to job fields. The
 * other flags that {@link addDemandFlags} adds are job fields already.
 */
export interface DemandFlags {
  readonly array?: ArraySpec;
  readonly maxRunning?: number;
  readonly maxFailed?: number;
  readonly broadcast?: boolean;
  readonly constraint?: readonly string[];
}

const indexes = option.integer({ summary: '', min: 1, max: ARRAY_MAX_SIZE, unit: 'indexes' });

/** Adds the flags for arrays, broadcasts, resources and constraints. */
export function addDemandFlags(command: Command): void {
  const options = [
    new Option(
      '--array <size>',
      'run the job as an array of this many tasks, with $SYNOD_ARRAY_INDEX counting from 0; also a range from 0, such as 0-14, or 0-99%10 to run 10 at once',
    ).argParser(parseArrayFlag),
    new Option('--broadcast', 'run the job once on every matching worker'),
    new Option(
      '--max-running <count>',
      'for an array or broadcast: maximum number of tasks that run at once',
    ).argParser(checked('--max-running', indexes)),
    new Option('--max-failed <count>', 'cancel the remaining tasks once this many have failed').argParser(
      checked('--max-failed', indexes),
    ),
    new Option(
      '--resource <name=amount>',
      'resources to reserve, such as cpu=2,memory=512Mi,gpu=1; may be repeated',
    ).argParser((text, before?: Resources) => ({ ...before, ...flagParser('--resource', parseResources)(text) })),
    new Option(
      '--constraint <text>',
      'constraint on worker labels, such as "os != windows"; may be repeated',
    ).argParser((text, before: readonly string[] = []) => [...before, text]),
    new Option('--wait-for-worker', 'accept the job even if no known worker could run it'),
  ];
  for (const flag of options) command.addOption(flag.helpGroup('Arrays and resources:'));
}

function parseArrayFlag(text: string): ArraySpec {
  try {
    return parseIndexes(text, 'flag') ?? { size: checked('--array', indexes)(text) ?? 1 };
  } catch (error) {
    if (!(error instanceof UnsupportedIndexes)) throw error;
    throw new UsageError({ code: 'invalidValue', option: '--array' }, `--array ${text} ${error.message}`);
  }
}

/** Converts the array and constraint flags to job options. @throws UsageError */
export function demandOptions({ array: given, maxRunning, maxFailed, broadcast, constraint }: DemandFlags): JobOptions {
  if (maxRunning !== undefined && maxRunning !== (given?.maxRunning ?? maxRunning)) {
    throw new UsageError(
      { code: 'invalidCombination', option: '--max-running' },
      `--array says %${given?.maxRunning} and --max-running says ${maxRunning}: give one of them`,
    );
  }
  const array: ArraySpec = {
    ...given,
    ...(maxRunning && { maxRunning }),
    ...(maxFailed && { maxFailed }),
  };
  const isArray = Object.keys(array).length > 0;
  if (isArray && given === undefined && !broadcast) {
    throw new UsageError(
      { code: 'invalidCombination', option: '--array' },
      '--max-running and --max-failed need --array or --broadcast',
    );
  }
  return { ...(isArray && { array }), ...(constraint && { constraints: constraint }) };
}

function parseResources(text: string): Resources {
  const pairs = text.split(',').map((pair) => {
    const [name = '', amount, more] = pair.trim().split('=');
    if (amount === undefined || more !== undefined) throw new InvalidValue('NAME=AMOUNT, such as cpu=2');
    return [name, parseAmount(name, amount)] as const;
  });
  return Object.fromEntries(pairs);
}
