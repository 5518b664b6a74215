import { rateOf } from '@synod/jobs';
import type { Command, KeyLimits, LimitSettings, RateLimit } from '@synod/jobs';
import type { ObservedCommand } from '../observed-entry.js';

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
  readonly settings: Omit<LimitSettings, 'rate'> & {
    readonly rate?: RateLimit | undefined;
    readonly maxUnfinished?: number;
  };
  readonly pause: Pause;
  readonly keys: Readonly<Record<string, KeyRules>>;
}

/** The limits by name, as the log's commands describe them. A queue's own settings are a limit over that one queue. */
export type Limits = Readonly<Record<string, LimitRules>>;

/** What a limit allows all of its jobs together, or those with one key. */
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

const NO_PAUSE: Pause = { isManual: false, untilMs: 0 };
const NO_KEY_RULES: KeyRules = { limits: {}, pause: NO_PAUSE };

/** Returns the name of the limit that stands for a queue's own settings. No named limit has a space in its name. */
export function queueLimit(queue: string): string {
  return `queue ${queue}`;
}

export function isPaused({ isManual, untilMs }: Pause, timeMs: number): boolean {
  return isManual || untilMs > timeMs;
}

/** Returns the allowances that all need room for a job of this queue and key to start. */
export function allowancesOf(limits: Limits, queue: string, limitKey: string | undefined): Allowance[] {
  return Object.entries(limits)
    .filter(([, { settings }]) => settings.queues.includes(queue))
    .flatMap(([name, limit]) => [
      totalAllowance(name, limit),
      ...(limitKey === undefined ? [] : [keyAllowance(name, limit, limitKey)]),
    ]);
}

export function allowanceIn(limits: Limits, name: string, limitKey: string | undefined): Allowance | undefined {
  const limit = limits[name];
  if (limit === undefined) return undefined;
  return limitKey === undefined ? totalAllowance(name, limit) : keyAllowance(name, limit, limitKey);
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

/** Returns the limits after a command. It is the same object if the command has not touched them. */
export function limitsAfter(limits: Limits, command: ObservedCommand): Limits {
  const { body, reply } = command;
  const isChange =
    reply.type === 'queueChanged' || (reply.type === 'definitionApplied' && reply.change !== 'unchanged');
  const name = 'queue' in body && body.queue ? queueLimit(body.queue) : 'name' in body ? body.name : undefined;
  if (!isChange || name === undefined) return limits;
  const { [name]: known, ...others } = limits;
  // Pruning resumes nothing. A limit without numbers, pauses and keys restricts as little as a deleted one.
  if (body.type === 'deleteLimit' && body.apply === undefined) return others;
  const queues = 'queue' in body && body.queue ? [body.queue] : [];
  const limit = known ?? { settings: withoutNumbers(queues), pause: NO_PAUSE, keys: {} };
  const changes = changesBy(command, limit);
  return changes === undefined ? limits : { ...limits, [name]: { ...limit, ...changes } };
}

function changesBy({ body, reply, timeMs }: ObservedCommand, limit: LimitRules): Partial<LimitRules> | undefined {
  const { queues } = limit.settings;
  const key = ('limitKey' in body ? limit.keys[body.limitKey] : undefined) ?? NO_KEY_RULES;
  const withKey = (limitKey: string, rules: KeyRules) => ({ keys: { ...limit.keys, [limitKey]: rules } });
  switch (body.type) {
    case 'setQueue':
    case 'setLimit': {
      const startsPaused = body.apply?.pausesQueue && reply.type === 'definitionApplied' && reply.change === 'created';
      return {
        settings: body.type === 'setLimit' ? body.settings : { ...body.settings, queues, rate: rateOf(body.settings) },
        pause: startsPaused ? { ...limit.pause, isManual: true } : limit.pause,
      };
    }
    case 'pauseQueue':
    case 'pauseLimit':
      return { pause: pauseAfter(limit.pause, body, timeMs) };
    case 'resetQueue':
    case 'resetLimit':
    case 'deleteLimit':
      return { settings: withoutNumbers(queues), pause: isPrune(body) ? limit.pause : NO_PAUSE };
    case 'setQueueKey':
    case 'setLimitKey':
      return withKey(body.limitKey, { ...key, limits: body.limits });
    case 'pauseQueueKey':
    case 'pauseLimitKey':
      return withKey(body.limitKey, { ...key, pause: pauseAfter(key.pause, body, timeMs) });
    case 'resetQueueKey':
    case 'resetLimitKey':
      return withKey(body.limitKey, NO_KEY_RULES);
    default:
      return undefined;
  }
}

function isPrune(command: Command): boolean {
  return 'apply' in command && command.apply !== undefined;
}

function withoutNumbers(queues: readonly string[]): LimitSettings {
  return { queues, maxRunning: 0, maxRunningPerKey: 0 };
}

/** Returns the pause of a limit or a key after a command that pauses or resumes it. */
function pauseAfter(pause: Pause, { paused, forMs }: { paused: boolean; forMs?: number }, timeMs: number): Pause {
  if (!paused) return NO_PAUSE;
  if (forMs === undefined) return { ...pause, isManual: true };
  return { ...pause, untilMs: forMs === 0 ? 0 : Math.max(pause.untilMs, timeMs + forMs) };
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
