import { path } from '../api/paths.js';
import type { Limit, Queue } from '../api/types.js';

/** A queue or a named limit. Both can be paused and have limit keys, and their HTTP routes are alike. */
export interface Scope {
  readonly kind: 'queue' | 'limit';
  readonly name: string;
  readonly queues: readonly string[];
  /** Undefined if the scope has no such limit. */
  readonly maxRunningPerKey: number | undefined;
}

export function scopeOfQueue({ queue, settings }: Queue): Scope {
  return { kind: 'queue', name: queue, queues: [queue], maxRunningPerKey: settings?.maxRunningPerKey || undefined };
}

export function scopeOfLimit({ name, settings }: Limit): Scope {
  const queues = settings?.queues ?? [];
  return { kind: 'limit', name, queues, maxRunningPerKey: settings?.maxRunningPerKey || undefined };
}

export function apiPathOf({ kind, name }: Scope): string {
  return path`/v1/${kind}s/${name}`;
}

/** Returns those of `limits` that the scope is in. Only a queue can be in a named limit. */
export function limitsAround({ kind, name }: Scope, limits: readonly Limit[]): readonly Limit[] {
  return kind === 'queue' ? limits.filter(({ settings }) => settings?.queues.includes(name)) : [];
}
