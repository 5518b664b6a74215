// The flags for concurrency limits and rates, which `queue set` and `limit set` have in common.
import type { LimitSettings, RateLimit } from '@synod/client';
import { option, UsageError, type OptionDefinition, type UsageCommand } from '@synod/config';
import { MAX_RUNNING_MAX, MAX_RUNNING_PER_KEY_MAX } from '@synod/wire';
import { checked } from '../../flags/flags.js';
import { rateFlag } from '../../flags/time-flags.js';

const maxRunning = option.integer({ summary: '', min: 0, max: MAX_RUNNING_MAX, unit: 'attempts; 0: no limit' });
const maxRunningPerKey = option.integer({
  summary: '',
  min: 0,
  max: MAX_RUNNING_PER_KEY_MAX,
  unit: 'attempts; 0: no limit',
});

export interface LimitFlags {
  readonly maxRunning?: number | 'none';
  readonly maxRunningPerKey?: number | 'none';
  readonly rate?: RateLimit | 'none';
  readonly ratePerKey?: RateLimit | 'none';
}

export function addLimitFlags(command: UsageCommand): void {
  command
    .option(
      '--max-running <count>',
      'maximum concurrent attempts; none removes it, and so does 0 without --key',
      checkedOrNone('--max-running', maxRunning),
    )
    .option(
      '--max-running-per-key <count>',
      'maximum concurrent attempts per --limit-key; 0 or none means no limit',
      checkedOrNone('--max-running-per-key', maxRunningPerKey),
    )
    .option(
      '--rate <rate>',
      'rate limit on job starts, such as 10/1s, 10/1s/20 with a burst of 20, or 10/1s/window; none removes it',
      rateFlag('--rate'),
    )
    .option(
      '--rate-per-key <rate>',
      'like --rate, for each --limit-key separately; none removes it',
      rateFlag('--rate-per-key'),
    );
}

/** Returns the settings that the flags change. */
export function changedLimits(flags: LimitFlags): Pick<LimitSettings, 'rate' | 'ratePerKey'> & {
  readonly maxRunning?: number;
  readonly maxRunningPerKey?: number;
} {
  const { maxRunning: most, maxRunningPerKey: perKey, rate, ratePerKey } = flags;
  return {
    ...(most === undefined ? {} : { maxRunning: unlessNone(most) ?? 0 }),
    ...(perKey === undefined ? {} : { maxRunningPerKey: unlessNone(perKey) ?? 0 }),
    ...(rate === undefined ? {} : { rate: unlessNone(rate) }),
    ...(ratePerKey === undefined ? {} : { ratePerKey: unlessNone(ratePerKey) }),
  };
}

/** Refuses a `set` command that was given no setting. */
export function requireSetting(command: UsageCommand, flags: object): void {
  if (Object.keys(flags).length > 0) return;
  throw new UsageError({ code: 'missingValue' }, `say what to set; see ${command.path()} --help`);
}

export function checkedOrNone<Value>(
  flag: string,
  definition: OptionDefinition<Value>,
): (text: string) => Value | 'none' {
  const parse = checked(flag, definition);
  return (text) => (text === 'none' ? text : parse(text));
}

export function unlessNone<Value>(value: Value | 'none'): Value | undefined {
  return value === 'none' ? undefined : value;
}
