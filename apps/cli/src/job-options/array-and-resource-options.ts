import type { ArraySpec, JobOptions, Resources } from '@synod/client';
import { option, UsageError } from '@synod/config';
import { ARRAY_MAX_SIZE } from '@synod/wire';
import { Option } from 'commander';
import type { Command } from 'commander';
import { checked, refusing, Unfit } from '../flags/flags.js';
import { parseSize } from './limit-options.js';

/** Those flags of {@link addDemandFlags} that are not simply a field of the job. */
export interface DemandFlags {
  readonly array?: number;
  readonly maxRunning?: number;
  readonly maxFailed?: number;
  readonly broadcast?: boolean;
  readonly constraint?: readonly string[];
}

const indexes = option.integer({ summary: '', min: 1, max: ARRAY_MAX_SIZE, unit: 'indexes' });

/** How many times a job runs, and what it demands of its worker. */
export function addDemandFlags(command: Command): void {
  const options = [
    new Option('--array <size>', 'run it once for each $SYNOD_ARRAY_INDEX from 0').argParser(
      checked('--array', indexes),
    ),
    new Option('--broadcast', 'run it once on each worker that matches'),
    new Option('--max-running <count>', 'of an array or a broadcast: how many at once').argParser(
      checked('--max-running', indexes),
    ),
    new Option('--max-failed <count>', 'cancel the rest when this many have failed').argParser(
      checked('--max-failed', indexes),
    ),
    new Option(
      '--resource <name=amount>',
      'what it reserves, such as cpu=2,memory=512Mi,gpu=1; may be repeated',
    ).argParser((text, before?: Resources) => ({ ...before, ...refusing('--resource', parseResources)(text) })),
    new Option('--constraint <text>', 'on labels of its worker, such as "os != windows"; may be repeated').argParser(
      (text, before: readonly string[] = []) => [...before, text],
    ),
    new Option('--wait-for-worker', 'accept it although no known worker could hold it'),
  ];
  for (const flag of options) command.addOption(flag.helpGroup('Arrays and resources:'));
}

/** @throws UsageError */
export function demandOptions({ array: size, maxRunning, maxFailed, broadcast, constraint }: DemandFlags): JobOptions {
  const array: ArraySpec = {
    ...(size && { size }),
    ...(maxRunning && { maxRunning }),
    ...(maxFailed && { maxFailed }),
  };
  const isArray = Object.keys(array).length > 0;
  if (isArray && size === undefined && !broadcast) {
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
    if (amount === undefined || more !== undefined) throw new Unfit('NAME=AMOUNT, such as cpu=2');
    return [name, parseAmount(name, amount)] as const;
  });
  return Object.fromEntries(pairs);
}

/** `500m` of cpu is half a processor, as in Kubernetes. @throws Unfit */
export function parseAmount(name: string, text: string): number {
  if (name === 'memory') return parseSize(text);
  if (name === 'cpu' && /^\d+m$/.test(text)) return parseInt(text) / 1_000;
  if (/^\d+(?:\.\d+)?$/.test(text)) return Number(text);
  throw new Unfit('an amount, such as 2');
}
