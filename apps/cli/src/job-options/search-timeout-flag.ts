import { option, type UsageCommand } from '@synod/config';
import { checked } from '../flags/flags.js';

const timeout = option.durationMs({ summary: '', minMs: 1_000, maxMs: 3_600_000 });

export interface SearchTimeoutFlag {
  readonly timeout?: number;
}

/** Adds `--timeout` to a command that may have to search all jobs in one call. */
export function addSearchTimeoutFlag(command: UsageCommand): UsageCommand {
  return command.option(
    '--timeout <duration>',
    'how long it may take; searching millions of jobs takes minutes (default 30s)',
    checked('--timeout', timeout),
  );
}
