import { decodeText, UsageError } from '@synod/config';
import { HttpError, problemOf } from './problems.js';

/** Parses JSON, and calls `done` with an error or the value. Rejects keys such as `__proto__`. */
type JsonParser = (text: string, done: (fault: Error | null, json?: unknown) => void) => void;

/**
 * Parses a JSON request body. Refuses numbers that would lose digits, and duplicate keys. Throws an HttpError that
 * names the line and says how to fix it.
 */
export function readBody(bytes: Uint8Array, parse: JsonParser): unknown {
  const text = textOf(bytes);
  let result: { readonly fault: Error | null; readonly json?: unknown } = { fault: null };
  parse(text, (fault, json) => (result = { fault, json }));
  if (result.fault !== null) throw parseError(text);
  refuseLostDigits(text);
  refuseDuplicateKeys(text);
  return result.json;
}

function textOf(bytes: Uint8Array): string {
  try {
    return decodeText(bytes, 'body');
  } catch (error) {
    throw error instanceof UsageError ? bodyInvalid(`${error.message}.`) : error;
  }
}

const RULES = 'use double quotes around strings and keys, no comments, no trailing commas, and one value per body';

function parseError(text: string): HttpError {
  try {
    JSON.parse(text);
  } catch (error) {
    const line = lineAt(text, errorOffset(text, (error as Error).message));
    return bodyInvalid(`body:${line} is not valid JSON: ${RULES}.`);
  }
  return bodyInvalid('The keys __proto__ and constructor are not allowed.');
}

/**
 * Returns the offset of a JSON syntax error, given Node's error message. The message has one of three forms. It states
 * the position, or it quotes the bad token with up to ten characters before it, or it says that the text ended early.
 */
function errorOffset(text: string, message: string): number {
  const [, position] = /at position (\d+)/.exec(message) ?? [];
  if (position !== undefined) return Number(position);
  const [, token = '', cut, near] = /^Unexpected token '(.+?)', (\.{3})?"(.*)"(?:\.{3})? is not/s.exec(message) ?? [];
  if (near === undefined) return text.length;
  return text.indexOf(near) + (cut === undefined ? near.indexOf(token) : 10);
}

/**
 * Matches any number that might be too long or too large to parse exactly. A body without a match skips the slower,
 * exact check.
 */
const MAY_LOSE = /\d{16}|\de\+?\d{3}/i;
/** Matches the strings and numbers in valid JSON. */
const TOKEN = /"(?:[^"\\]+|\\.)*"|-?\d[\d.eE+-]*/g;

/** Refuses integers that don't fit in a JavaScript number's 53 bits, because parsing would silently round them. */
function refuseLostDigits(text: string): void {
  if (!MAY_LOSE.test(text)) return;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (token.startsWith('"') || isKept(token)) continue;
    throw bodyInvalid(
      `body:${lineAt(text, index)}: the number ${token.slice(0, 40)} would lose digits: put it in quotes.`,
    );
  }
}

/**
 * Only bodies up to this length are checked for duplicate keys. Longer bodies come from programs, which don't repeat
 * keys.
 */
const MAX_HANDWRITTEN_CHARACTERS = 16_384;
/** Matches a key with its colon, any other string, or a brace. */
const NAME = /("(?:[^"\\]+|\\.)*")(\s*:)?|[{}]/g;

/** Refuses an object with a duplicate key, because parsing would silently keep only the last value. */
function refuseDuplicateKeys(text: string): void {
  if (text.length > MAX_HANDWRITTEN_CHARACTERS) return;
  const objects: Set<string>[] = [];
  for (const { 0: token, 1: name, 2: colon, index } of text.matchAll(NAME)) {
    if (token === '{') objects.push(new Set());
    else if (token === '}') objects.pop();
    else if (name !== undefined && colon !== undefined) {
      const names = objects.at(-1);
      if (names?.has(name) === true)
        throw bodyInvalid(`body:${lineAt(text, index)}: ${name} appears twice: remove one.`);
      names?.add(name);
    }
  }
}

const lineAt = (text: string, index: number): number => text.slice(0, index).split('\n').length;

function isKept(number: string): boolean {
  const value = Number(number);
  if (!Number.isFinite(value)) return false;
  return Number.isSafeInteger(value) || !/^-?\d+$/.test(number) || BigInt(number) === BigInt(value);
}

function bodyInvalid(detail: string): HttpError {
  return new HttpError(problemOf(400, 'BODY_INVALID', 'The body is invalid', detail));
}
