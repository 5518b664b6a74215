import type { Base64 } from '../jobs/job.js';

// Values of results stay JSON text. Parsed and written again, long numbers would lose digits, and deep nesting would overflow the stack.

const BASE64_DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const ESCAPED_BYTES = Array.from({ length: 256 }, (_, byte) => `%${byte.toString(16).padStart(2, '0')}`);

/** Bytes as UTF-8; undefined when they are no text. */
export function resultText(result: Base64): string | undefined {
  const bytes: string[] = [];
  for (let at = 0, bits = 0, held = 0; at < result.length && result[at] !== '='; at += 1) {
    held = (held << 6) | BASE64_DIGITS.indexOf(result.charAt(at));
    bits += 6;
    if (bits >= 8) bytes.push(ESCAPED_BYTES[(held >> (bits -= 8)) & 0xff] as string);
  }
  try {
    return decodeURIComponent(bytes.join(''));
  } catch {
    return undefined;
  }
}

/** JSON as it is, other text as a string without the blanks around it, and nothing as null. */
export function asJson(result: string): string {
  const text = result.trim();
  try {
    JSON.parse(text);
    return text;
  } catch {
    return text === '' ? 'null' : JSON.stringify(text);
  }
}

/** A string without its quotes; other JSON as it is. */
export function plainText(json: string): string {
  return json.startsWith('"') ? (JSON.parse(json) as string) : json;
}

/** Undefined when it isn't there. A string that holds JSON, as the body of an answer does, is looked into. */
export function valueAt(json: string, path: readonly string[]): string | undefined {
  let value: string | undefined = json;
  for (const key of path) {
    if (value === undefined) break;
    const outer = opened(value);
    const members = membersOf(outer);
    if (outer.startsWith('[')) value = key === 'length' ? String(members.length) : members[Number(key)];
    else value = members.findLast((_, at) => at % 2 === 1 && plainText(members[at - 1] as string) === key);
  }
  return value;
}

/** Those of a list, or the lines of a text; undefined for an object. */
export function itemsOf(json: string): readonly string[] | undefined {
  const value = opened(json);
  if (value.startsWith('[')) return membersOf(value).map(plainText);
  if (value.startsWith('{')) return undefined;
  return value === 'null'
    ? []
    : plainText(value)
        .split(/\r?\n/)
        .filter((line) => line !== '');
}

function opened(json: string): string {
  return json.startsWith('"') ? asJson(plainText(json)) : json;
}

/** The items of a list, or keys and values of an object in turn. */
function membersOf(json: string): readonly string[] {
  const members: string[] = [];
  let depth = 0;
  let from = 1;
  let inString = false;
  for (let at = 0; at < json.length; at += 1) {
    const character = json.charAt(at);
    if (character === '\\') at += 1;
    else if (character === '"') inString = !inString;
    if (inString) continue;
    if (depth === 1 && ',:]}'.includes(character)) {
      members.push(json.slice(from, at).trim());
      from = at + 1;
    }
    if ('[{'.includes(character)) depth += 1;
    else if (']}'.includes(character)) depth -= 1;
  }
  return members[0] === '' ? [] : members;
}
