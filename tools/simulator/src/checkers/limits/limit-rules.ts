import type { Command, CommandReply, KeyLimits, LimitSettings, RateLimit } from '@synod/jobs';

export interface Pause {
  readonly isManual: boolean;
  /** The end of the timed pause, which may be in the past. */
  readonly untilMs: number;
}

interface KeyRules {
  readonly limits: KeyLimits;
  readonly pause: Pause;
}

interface LimitRules {
  readonly settings: LimitSettings;
  readonly pause: Pause;
  readonly keys: Readonly<Record<string, KeyRules>>;
}

/** The named limits by name, as the log's commands describe them. */
export type Limits = Readonly<Record<string, LimitRules>>;

/** What a named limit allows all of its jobs together, or those with one key. */
export interface Allowance {
  /** The name of the limit, followed by the key if there is one. */
  readonly id: string;
  readonly name: string;
  readonly queues: readonly string[];
  readonly limitKey: string | undefined;
  readonly maxRunning: number;
  readonly rate: RateLimit | undefined;
  readonly pause: Pause;
}

export interface LimitedJob {
  readonly queue: string;
  readonly limitKey?: string | undefined;
}

export const NO_PAUSE: Pause = { isManual: false, untilMs: 0 };
const NO_KEY_RULES: KeyRules = { limits: {}, pause: NO_PAUSE };

export function isPaused({ isManual, untilMs }: Pause, timeMs: number): boolean {
  return isManual || untilMs > timeMs;
}

/** Returns the pause of a limit, a key or a queue after a command that pauses or resumes it. */
export function pauseAfter(pause: Pause, command: { paused: boolean; forMs?: number }, timeMs: number): Pause {
  const { paused, forMs } = command;
  if (!paused) return NO_PAUSE;
  if (forMs === undefined) return { ...pause, isManual: true };
  return { ...pause, untilMs: forMs === 0 ? 0 : Math.max(pause.untilMs, timeMs + forMs) };
}

/** Returns the allowances that all need room for the job to start. */
export function allowancesOf(limits: Limits, { queue, limitKey }: LimitedJob): Allowance[] {
  return Object.entries(limits)
    .filter(([, { settings }]) => settings.queues.includes(queue))
    .flatMap(([name, limit]) => [
      totalAllowance(name, limit),
      ...(limitKey === undefined ? [] : [keyAllowance(name, limit, limitKey)]),
    ]);
}

/** Returns an allowance's rate in another version of the limits, whichever queues its limit has there. */
export function rateIn(limits: Limits, name: string, limitKey: string | undefined): RateLimit | undefined {
  const limit = limits[name];
  if (limit === undefined) return undefined;
  return (limitKey === undefined ? totalAllowance(name, limit) : keyAllowance(name, limit, limitKey)).rate;
}

function totalAllowance(name: string, { settings, pause }: LimitRules): Allowance {
  const { queues, maxRunning, rate } = settings;
  return { id: name, name, queues, limitKey: undefined, maxRunning: maxRunning || Infinity, rate, pause };
}

function keyAllowance(name: string, { settings, keys }: LimitRules, limitKey: string): Allowance {
  const { limits, pause } = keys[limitKey] ?? NO_KEY_RULES;
  return {
    id: `${name} ${limitKey}`,
    name,
    queues: settings.queues,
    limitKey,
    maxRunning: limits.maxRunning ?? (settings.maxRunningPerKey || Infinity),
    rate: limits.rate ?? settings.ratePerKey,
    pause,
  };
}

/** Returns the limits after a command that has had an effect at `timeMs`. */
export function limitsAfter(limits: Limits, command: Command, reply: CommandReply, timeMs: number): Limits {
  if (!('name' in command)) return limits;
  const { [command.name]: limit, ...others } = limits;
  const changed = (changes: Partial<LimitRules>): Limits => ({
    ...limits,
    [command.name]: { pause: NO_PAUSE, keys: {}, ...limit, ...changes } as LimitRules,
  });
  const key = ('limitKey' in command ? limit?.keys[command.limitKey] : undefined) ?? NO_KEY_RULES;
  const withKey = (limitKey: string, rules: KeyRules) => changed({ keys: { ...limit?.keys, [limitKey]: rules } });
  const noNumbers = { queues: limit?.settings.queues ?? [], maxRunning: 0, maxRunningPerKey: 0 };
  switch (command.type) {
    case 'setLimit': {
      const startsPaused =
        command.apply?.pausesQueue && reply.type === 'definitionApplied' && reply.change === 'created';
      return changed({ settings: command.settings, ...(startsPaused && { pause: { ...NO_PAUSE, isManual: true } }) });
    }
    case 'pauseLimit':
      return changed({ pause: pauseAfter(limit?.pause ?? NO_PAUSE, command, timeMs) });
    case 'resetLimit':
      return changed({ settings: noNumbers, pause: NO_PAUSE });
    case 'deleteLimit':
      // Pruning resumes nothing. A limit without numbers, pauses and keys restricts as little as a deleted one.
      return command.apply === undefined ? others : changed({ settings: noNumbers });
    case 'setLimitKey':
      return withKey(command.limitKey, { ...key, limits: command.limits });
    case 'pauseLimitKey':
      return withKey(command.limitKey, { ...key, pause: pauseAfter(key.pause, command, timeMs) });
    case 'resetLimitKey':
      return withKey(command.limitKey, NO_KEY_RULES);
    default:
      return limits;
  }
}

/** Returns the limits after the cluster's time has been set back. Each timed pause keeps the time that it had left. */
export function limitsAfterTimeReset(limits: Limits, stepBackMs: number): Limits {
  const rewound = <Rules extends { readonly pause: Pause }>(rules: Rules): Rules => ({
    ...rules,
    pause: { ...rules.pause, untilMs: rules.pause.untilMs - stepBackMs },
  });
  return mapValues(limits, (limit) => ({ ...rewound(limit), keys: mapValues(limit.keys, rewound) }));
}

function mapValues<Value>(values: Readonly<Record<string, Value>>, map: (value: Value) => Value) {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, map(value)]));
}
