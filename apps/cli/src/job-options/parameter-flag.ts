import type { JobSpec } from '@synod/client';
import { UsageError } from '@synod/config';
import type { ParameterFlags } from '@synod/job-file';
import { Option } from 'commander';
import { keyValue } from '../flags/flags.js';

/** Creates the flag `--param`. `owner` says whose parameters it sets, such as `the schedule`. */
export function parameterFlag(owner: string): Option {
  return new Option('--param <name=value>', `set a parameter that ${owner} declares; repeatable`).argParser(
    keyValue('--param'),
  );
}

/** Throws if the flag gives a value for a name that none of the jobs declares. */
export function refuseUnknownValues(jobs: readonly JobSpec[], { param = {} }: ParameterFlags): void {
  const known = new Set(jobs.flatMap(({ params = [] }) => params.map(({ name }) => name)));
  const unknown = Object.keys(param).find((name) => !known.has(name));
  if (unknown === undefined) return;
  const advice =
    known.size > 0
      ? `known are ${[...known].join(', ')}`
      : 'declare it under params: beside jobs: in a job file, or give it to a schedule with synod schedule trigger';
  throw new UsageError(
    { code: 'invalidValue', option: '--param' },
    `--param ${unknown}: is not a parameter: ${advice}`,
  );
}
