// Names, reasons and results come from any user of the cluster. A control character in them could clear the screen,
// retitle the window, fill the clipboard or forge a line. `io/safe-io.ts` applies these functions to all output.
import { randomUUID } from 'node:crypto';

/** Matches a control character, or a character that changes the direction of the rest of a line. */
export const CONTROL = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/u;

/** Matches an escape sequence that sets a colour or a style. */
// eslint-disable-next-line no-control-regex -- escape sequences are the subject
export const COLOUR_CODE = /\u001b\[[\d;:]*m/u;

/** Stands before each control character that the CLI itself means. It is never printed, so no job can imitate it. */
const OWN_MARK = randomUUID();

const CODES = new RegExp(`${OWN_MARK}(${CONTROL.source})|${COLOUR_CODE.source}|[\\t\\r]+|${CONTROL.source}`, 'gu');
const CONTROLS = new RegExp(CONTROL, 'gu');
const CONTROLS_BESIDE_LAYOUT = new RegExp(`(?![\\t\\n]|\\r\\n)${CONTROL.source}`, 'gu');

/** Marks the codes in a text as the CLI's own, so that {@link printable} keeps them. Never pass it a job's raw text. */
export function withOwnCodes(text: string): string {
  return text.replaceAll(CONTROLS, (control) => (control === '\n' ? control : OWN_MARK + control));
}

/**
 * Makes a description safe to print. Line feeds and the CLI's own codes stay. Other colour codes are removed, tabs and
 * carriage returns become a space, and any other control character becomes U+FFFD. The rest of an escape sequence stays
 * visible, so that it can't hide a part of a command from the person who reads it.
 */
export function printable(text: string): string {
  return text.replaceAll(CODES, (code, own: string | undefined) => {
    if (own !== undefined) return own;
    if (code === '\n') return code;
    if (code.startsWith('\t') || code.startsWith('\r')) return ' ';
    return COLOUR_CODE.test(code) ? '' : '\ufffd';
  });
}

/** Like {@link printable}, for a text that must stay on one line. */
export function printableLine(text: string): string {
  return printable(text.replaceAll(/[\t\r\n]+/g, ' '));
}

/** Returns a copy of the value in which each string, and each key, is a {@link printableLine}. */
export function printableFields<Value>(value: Value): Value {
  return printableFieldsOf(value) as Value;
}

function printableFieldsOf(value: unknown): unknown {
  if (typeof value === 'string') return printableLine(value);
  if (Array.isArray(value)) return value.map(printableFieldsOf);
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [printableLine(key), printableFieldsOf(part)]));
}

/** Writes control characters as in `\u001b`, except tabs and line ends. JSON keeps its meaning. */
export function withEscapedControls(text: string): string {
  return text.replaceAll(
    CONTROLS_BESIDE_LAYOUT,
    (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
