import type { LimitsClient, QueuesClient } from '@synod/client';
import type { CliSession } from '../../session/session.js';
import { shellWord } from '../../text/shell-word.js';

/** The queue or named limit that a command acts on. Both can be paused, and both have limit keys. */
export interface Scope {
  readonly kind: 'queue' | 'limit';
  readonly name: string;
}

export function clientOf({ client }: CliSession, { kind }: Scope): QueuesClient | LimitsClient {
  return kind === 'queue' ? client.queues : client.limits;
}

/** Returns the field that names the queue or limit in JSON output. It is the same field as in the API. */
export function nameField({ kind, name }: Scope): { readonly queue: string } | { readonly name: string } {
  return kind === 'queue' ? { queue: name } : { name };
}

export function scopeText({ kind, name }: Scope): string {
  return `${kind} ${name}`;
}

export function keyText(scope: Scope, { limitKey }: { readonly limitKey: string }): string {
  return `key ${shellWord(limitKey)} of ${scopeText(scope)}`;
}
