import type { KeepPolicy, KeepRule } from '@synod/client';
import { option } from '@synod/config';
import { anyDelay } from '@synod/job-file';
import { KEEP_JOBS_MAX } from '@synod/wire';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { checked } from '../flags/flags.js';

const jobCount = option.integer({ summary: '', min: 0, max: KEEP_JOBS_MAX, unit: 'jobs' });

export function addKeepFlag(command: Command): void {
  const description =
    'when the finished job is removed, such as succeeded.for=1h, failed.maxJobs=100, cancelled.maxAge=1d or freesKey; may be repeated';
  command.addOption(new Option('--keep <rule>', description).argParser(parseKeep).helpGroup('Job:'));
}

function parseKeep(text: string, earlier: KeepPolicy = {}): KeepPolicy {
  if (text === 'freesKey') return { ...earlier, freesKey: true };
  const [, name, key, value] = /^(succeeded|failed|cancelled)\.(for|maxJobs|maxAge)=(.*)$/.exec(text) ?? [];
  if (value === undefined) {
    throw new InvalidArgumentError(
      'Write succeeded, failed or cancelled, and then .for=1h, .maxJobs=100 or .maxAge=1d.',
    );
  }
  const outcome = name as 'succeeded' | 'failed' | 'cancelled';
  const field = key === 'maxJobs' ? key : `${key}Ms`;
  const parse = checked('--keep', key === 'maxJobs' ? jobCount : anyDelay);
  const rule: KeepRule = { ...earlier[outcome], [field]: parse(value) };
  return { ...earlier, [outcome]: rule };
}
