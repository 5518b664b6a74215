import { option } from '@synod/config';
import { DELAY_MAX_MS, ENUM_NAMES } from '@synod/wire';
import { Option, type Command } from 'commander';
import { checked, parseKey } from '../flags/flags.js';
import { keyWithoutPlaceholder } from '../flags/key-flags.js';

/** The cluster would read 0 as if the flag were not given. */
const positiveDuration = option.durationMs({ summary: '', minMs: 1, maxMs: DELAY_MAX_MS });

/** Adds the flags for unique jobs and debouncing. */
export function addUniqueFlags(command: Command): void {
  const flags = [
    new Option(
      '--unique-key <key>',
      "of a queue's jobs with this key, at most one runs and at most one waits",
    ).argParser((text) => keyWithoutPlaceholder('--unique-key')(parseKey(text))),
    new Option(
      '--on-duplicate <policy>',
      'keep or replace the waiting job with the same key, drop the submission even while that job runs, or allow both jobs; cancel is like replace, and also cancels the started job; replace with --delay is a debounce (default keep)',
    ).choices(Object.keys(ENUM_NAMES.DuplicatePolicy)),
    new Option(
      '--max-delay <duration>',
      'how long replacements may delay the job, counted from its first submission (default: no limit)',
    ).argParser(checked('--max-delay', positiveDuration)),
    ...keyLifetimeFlags(),
  ];
  for (const flag of flags) command.addOption(flag.helpGroup('Unique jobs:'));
}

/** Returns the flags that say whether a unique key has one job, or one after another. */
export function keyLifetimeFlags(): readonly Option[] {
  return [
    new Option(
      '--unique-for <duration>',
      "reserve the key until this long after the job's end, so that no second job can have it",
    ).argParser(checked('--unique-for', positiveDuration)),
    new Option(
      '--consumer',
      "if the job succeeds with unread messages for its key, pass them on to the key's next job",
    ),
  ];
}
