import { decodeText, UsageError } from '@synod/config';
import { HttpError, problemOf } from './problems.js';

/** Calls back with what is wrong, or with the JSON of a text; refuses names such as `__proto__`. */
type JsonParser = (text: string, done: (fault: Error | null, json?: unknown) => void) => void;

/** The JSON of a body, without a number that would arrive as another one, or a name whose first value would be lost. @throws HttpError with the line and what to write */
export function readBody(bytes: Uint8Array, parse: JsonParser): unknown {
  const text = textOf(bytes);
  let result: { readonly fault: Error | null; readonly json?: unknown } = { fault: null };
  parse(text, (fault, json) => (result = { fault, json }));
  if (result.fault !== null) throw notTaken(text);
  refuseLostDigits(text);
  refuseTwins(text);
  return result.json;
}

function textOf(bytes: Uint8Array): string {
  try {
    return decodeText(bytes, 'body');
  } catch (error) {
    throw error instanceof UsageError ? bodyInvalid(`${error.message}.`) : error;
  }
}

const RULES = 'double quotes around texts and names, no comments, no comma behind the last item, one value a body';

function notTaken(text: string): HttpError {
  try {
    JSON.parse(text);
  } catch (error) {
    const line = lineAt(text, placeOfFault(text, (error as Error).message));
    return bodyInvalid(`body:${line} is no JSON: ${RULES}.`);
  }
  return bodyInvalid('The names __proto__ and constructor are not taken.');
}

/** Node tells a position, or the ten characters before the one that it did not expect and some behind it, or that the text ends too early. */
function placeOfFault(text: string, message: string): number {
  const [, position] = /at position (\d+)/.exec(message) ?? [];
  if (position !== undefined) return Number(position);
  const [, token = '', cut, near] = /^Unexpected token '(.+?)', (\.{3})?"(.*)"(?:\.{3})? is not/s.exec(message) ?? [];
  if (near === undefined) return text.length;
  return text.indexOf(near) + (cut === undefined ? near.indexOf(token) : 10);
}

/** Few bodies have anything of the kind. */
const MAY_LOSE = /\d{16}|\de\+?\d{3}/i;
/** Strings and numbers of a text that is JSON. */
const TOKEN = /"(?:[^"\\]+|\\.)*"|-?\d[\d.eE+-]*/g;

/** Numbers have 53 bits here: one with more digits would be cut in silence. */
function refuseLostDigits(text: string): void {
  if (!MAY_LOSE.test(text)) return;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (token.startsWith('"') || isKept(token)) continue;
    throw bodyInvalid(
      `body:${lineAt(text, index)}: the number ${token.slice(0, 40)} would lose digits: put it in quotes.`,
    );
  }
}

/** Longer bodies are written by programs, and those write a name once. */
const TYPED_CHARACTERS = 16_384;
/** Names, with their colon; other strings; the ends of objects. */
const NAME = /("(?:[^"\\]+|\\.)*")(\s*:)?|[{}]/g;

/** Of a name that stands twice in an object, JSON takes the last value in silence. */
function refuseTwins(text: string): void {
  if (text.length > TYPED_CHARACTERS) return;
  const objects: Set<string>[] = [];
  for (const { 0: token, 1: name, 2: colon, index } of text.matchAll(NAME)) {
    if (token === '{') objects.push(new Set());
    else if (token === '}') objects.pop();
    else if (name !== undefined && colon !== undefined) {
      const names = objects.at(-1);
      if (names?.has(name) === true)
        throw bodyInvalid(`body:${lineAt(text, index)}: ${name} is there twice: leave one out.`);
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
