import { isObject } from './plain.js';
import { parseJson } from './read-json.js';
import { unlessThrown } from './text-of.js';
import type { WrittenJson } from './write-json.js';

/** For each copy of an unusual payload, the payload as `JSON.stringify` writes it. */
const plainTexts = new WeakMap<object, string>();

/** Returns a copy of a payload as the worker will receive it. */
export function copyOfPayload(payload: unknown, { text, isUnusual }: WrittenJson): unknown {
  const plainText = isObject(payload) ? plainTexts.get(payload) : undefined;
  if (!isUnusual && plainText === undefined) return JSON.parse(text);
  const copy = parseJson(text);
  if (isObject(copy)) plainTexts.set(copy, plainText ?? plainTextOf(payload));
  return copy;
}

/**
 * Returns a payload with empty Sets and Maps, and with rounded integers. Version 0.8 sent payloads in that form, so the
 * fingerprints in its journals were computed from it.
 */
export function plainFormOf(payload: unknown): unknown {
  return JSON.parse((isObject(payload) ? plainTexts.get(payload) : undefined) ?? plainTextOf(payload));
}

function plainTextOf(payload: unknown): string {
  const rounded = (_key: string, value: unknown) => (typeof value === 'bigint' ? Number(value) : value);
  return unlessThrown(() => JSON.stringify(payload, rounded)) ?? 'null';
}
