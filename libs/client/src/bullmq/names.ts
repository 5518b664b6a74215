// Stored jobs are found by these names, so the rules must not change.
import { createHash } from 'node:crypto';

export const DEFAULT_PREFIX = 'bull';
const MAX_KEY_CHARACTERS = 160;

export function hashOf(text: string, digits: number): string {
  return createHash('sha256').update(text).digest('hex').slice(0, digits);
}

/** Returns `text` if it is a valid name of a queue. Otherwise returns its valid characters with a hash. */
export function safeName(text: string): string {
  if (/^[a-z\d][\w.-]{0,62}$/i.test(text)) return text;
  const readable = text.replace(/[^\w.-]+/g, '_').replace(/^[_.-]+/, '');
  return `${readable.slice(0, 50) || 'q'}-${hashOf(text, 12)}`;
}

/**
 * Returns the Synod queue of a BullMQ queue. BullMQ's `prefix` always adds a hash, so that it can't collide with another
 * name. `namespace` is the option `prefix` of `useSynod`, which the code calls so to tell the two apart.
 */
export function queueNameOf(name: string, prefix = DEFAULT_PREFIX, namespace?: string): string {
  const ownName = prefix === DEFAULT_PREFIX ? name : `${prefix}:${name}`;
  return safeName(namespace === undefined ? ownName : `${namespace}.${ownName}`);
}

/** A namespace has no dot, so that two namespaces never share a queue. It is short enough to survive `safeName`. */
export function checkNamespace(namespace: unknown, source: string): void {
  if (typeof namespace === 'string' && /^[a-z\d][\w-]{0,39}$/i.test(namespace)) return;
  throw new TypeError(
    `${source} must be 1 to 40 letters, digits, "-" or "_", and start with a letter or digit, such as "shop-staging". ` +
      `It is ${JSON.stringify(namespace)}`,
  );
}

/** A queue has one handler, because applications use ids and URLs as the names of jobs. */
export function handlerOf(queue: string): string {
  return `bullmq:${queue}`;
}

/** Reverses `handlerOf`. Returns undefined for a handler that isn't BullMQ's. */
export function queueOfHandler(handler: string): string | undefined {
  return /^bullmq:(.+)$/.exec(handler)?.[1];
}

/** Returns the unique key for a `jobId` or a deduplication id. */
export function keyOf(kind: 'id' | 'dedup' | 'throttle', id: string): string {
  const text = String(id);
  const fits = text.length <= MAX_KEY_CHARACTERS && !/[\p{Cc}\p{Cs}]/u.test(text);
  return fits ? `${kind}:${text}` : `${kind}#${hashOf(text, 32)}`;
}

/** Returns the `jobId` that a unique key stands for, unless the key has only its hash. */
export function idOfKey(key = ''): string | undefined {
  return /^id:(.*)$/s.exec(key)?.[1];
}

/** Whether a unique key stands for a `jobId`, but has only its hash. */
export function isHashOfId(key = ''): boolean {
  return key.startsWith('id#');
}

/** Returns the start of a text, as a label can hold it. */
export function labelOf(text: string): string {
  return String(text)
    .slice(0, 256)
    .replace(/[\p{Cc}\p{Cs}]/gu, ' ');
}
