import type { JobOptions } from '@synod/client';
import { option } from '@synod/config';
import { DELAY_MAX_MS } from '@synod/wire';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { checked } from '../flags/flags.js';

/** The flags that make a job poll, as parsed by commander. Any one of them turns polling on. */
export interface PollFlags {
  readonly pollEvery?: number;
  readonly pollTimeout?: number;
  readonly pollNotYet?: readonly number[];
}

const pollDuration = option.durationMs({ summary: '', minMs: 1, maxMs: DELAY_MAX_MS });

/** Adds the flags of {@link PollFlags}. */
export function addPollFlags(command: Command): void {
  const flags = [
    new Option(
      '--poll-every <duration>',
      'while the command or request answers "not yet", run it again after this long (default 1m)',
    ).argParser(checked('--poll-every', pollDuration)),
    new Option('--poll-timeout <duration>', 'fail the job after polling for this long (default 1d)').argParser(
      checked('--poll-timeout', pollDuration),
    ),
    new Option(
      '--poll-not-yet <statuses>',
      'exit statuses or HTTP statuses that mean "not yet" (default: 1, or 404 for a request)',
    ).argParser(parseStatuses),
  ];
  for (const flag of flags) command.addOption(flag.helpGroup('Waiting for data:'));
}

export function pollOptions({ pollEvery, pollTimeout, pollNotYet }: PollFlags): Pick<JobOptions, 'poll'> {
  if ((pollEvery ?? pollTimeout ?? pollNotYet) === undefined) return {};
  return {
    poll: {
      ...(pollEvery === undefined ? {} : { everyMs: pollEvery }),
      ...(pollTimeout === undefined ? {} : { timeoutMs: pollTimeout }),
      ...(pollNotYet === undefined ? {} : { notYet: pollNotYet }),
    },
  };
}

function parseStatuses(text: string): readonly number[] {
  const statuses = text.split(',').map((status) => status.trim());
  if (statuses.every((status) => /^\d{1,3}$/.test(status))) return statuses.map(Number);
  throw new InvalidArgumentError('Give statuses such as 75 or 404,503.');
}
