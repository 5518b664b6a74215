import { ContractError } from '@synod/contracts';
import type { Message } from './draw-message.js';

/** A request without one of these would only be rejected again. */
const ESSENTIAL_FIELDS = [
  'spec',
  'specs',
  'job',
  'steps',
  'workflow',
  'exec',
  'handler',
  'http',
  'definition',
  'reports',
];

/**
 * Returns a request without the fields that its rejection names, or undefined if there is nothing to remove. Few
 * requests with many independent fields are valid. This way the validators themselves say which fields don't go together.
 */
export function withoutRejectedFields(request: object, rejection: unknown): object | undefined {
  if (!(rejection instanceof ContractError) || rejection.facts.code !== 'invalidRequest') return undefined;
  const repaired = structuredClone(request) as Message;
  const removed = rejection.facts.violations.filter(({ field }) => removeField(repaired, pathOf(field)));
  return removed.length === 0 ? undefined : repaired;
}

/** Splits a path such as `specs[0].unique_key` into the names of fields and positions. */
function pathOf(field: string): readonly string[] {
  return field.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase()).match(/\w+/g) ?? [];
}

/** Removes the innermost field of the path that is set. If the path ends at an item of a list, the list is removed. */
function removeField(message: unknown, [name, ...rest]: readonly string[]): boolean {
  if (name === undefined || typeof message !== 'object' || message === null || !(name in message)) return false;
  if (removeField((message as Message)[name], rest)) return true;
  return !Array.isArray(message) && !ESSENTIAL_FIELDS.includes(name) && Reflect.deleteProperty(message, name);
}
