import { isJson } from '../../model/records/workflows/result-values.js';

// `forEach` takes a JSON list or lines of text, so a list that isn't valid JSON would pass for lines. These rules tell
// such a list from ordinary lines that begin with a bracket, such as `[INFO] done` or `[id].tsx`. They decide what log
// commands do, so changing them needs a new feature level.

/** The start of a list or mapping of strings, such as `['a` or `[{"a`. */
const OPENS_WITH_STRING = /^[[{][[{(\s]*["']/;
/** A tuple or set as Python prints it, such as `('a',)` or `{1, 2}`. */
const TUPLE_OR_SET = /^[({](?:['"]|-?[\d.]+,)/;
/** One word or an IPv6 address in brackets, such as `[INFO]` or `[::1]`. */
const TAG = /^\[ *(?!(?:None|True|False|nan|NaN)\b)(?:[A-Za-z_-]+|[\da-fA-F]*:[\da-fA-F:.]*) *\]$/;

/** Whether a trimmed text was probably meant as a list, but is neither JSON nor one JSON value on each line. */
export function isMalformedList(text: string): boolean {
  if (!/^[[({]/.test(text) || isJson(text)) return false;
  const lines = text.split(/\r?\n/).filter((line) => line !== '');
  if (lines.every(isJson)) return false;
  if (OPENS_WITH_STRING.test(text)) return true;

  const [firstLine = ''] = lines;
  const end = endOfBracket(firstLine);
  const isOneBracket = end !== undefined && /^[\s,;\]]*$/.test(text.slice(end));
  if (!text.startsWith('[')) return isOneBracket && TUPLE_OR_SET.test(text);
  if (end === undefined) return true;
  if (isOneBracket) return !TAG.test(text);
  // A complete list with other output after it.
  return firstLine.includes(',') && isJson(firstLine);
}

/** Returns the offset after the bracket that closes the line's first character, or undefined if none does. */
function endOfBracket(line: string): number | undefined {
  const opening = line.charAt(0);
  const closing = '])}'.charAt('[({'.indexOf(opening));
  let depth = 0;
  for (let at = 0; at < line.length; at += 1) {
    if (line[at] === opening) depth += 1;
    else if (line[at] === closing) depth -= 1;
    if (depth === 0) return at + 1;
  }
  return undefined;
}
