import { types } from 'node:util';
import { isObject, isUnset, type Fields } from '../../values/plain.js';
import { textOf, unlessThrown } from '../../values/text-of.js';
import { fitSections, type Section } from './fit-sections.js';
import type { SecretMask } from './secret-mask.js';

/**
 * The size limit of the stack trace that is reported as a failed attempt's stderr. The limit is below 4 KiB, because
 * clients assume that reported output of 4 KiB was truncated.
 */
const STACK_MAX_BYTES = 4_000;
/** More than any report shows. A longer text is cut first, so that working on it stays cheap. */
const MAX_TEXT_CHARACTERS = 10_000;
const MAX_INNER_ERRORS = 10;
const MAX_VISITED_ERRORS = 200;
const MAX_SHOWN_ERRORS = 20;

/** Match the values of fields and of raw HTTP headers that usually hold credentials, in the output of `inspect`. */
const SECRET_FIELD = /((?:authorization|cookie|password|secret|token|api[-_]?key)'?: )(?:'[^']*'|"[^"]*")/gi;
const SECRET_HEADER = /(\\n(?:authorization|cookie|x-api-key): )[^\\']*/gi;

/** What a handler threw, as text. */
export interface Thrown {
  /** The error's name. Undefined if the thrown value has none. */
  readonly name: string | undefined;
  readonly message: string;
  /** The stack, with those of the causes and inner errors. Undefined for a primitive value, which has none. */
  readonly stack: string | undefined;
}

/**
 * Describes any thrown value, and never throws. Other properties of an error are omitted, because they may contain
 * secrets such as request headers. `mask` applies to the message and the stack.
 */
export function describeThrown(thrown: unknown, mask?: SecretMask): Thrown {
  if (!isObject(thrown)) {
    const saysNothing = isUnset(thrown) || thrown === '';
    const message = saysNothing ? `the handler threw ${thrown === '' ? 'an empty string' : thrown}` : textOf(thrown);
    return { name: undefined, message: mask?.apply(message) ?? message, stack: undefined };
  }
  const name = nameOf(thrown);
  // The AggregateError of a refused connection has an empty message.
  const message = messageOf(thrown) || innerErrorsOf(thrown).map(headlineOf).join('; ') || (name ?? 'Error');
  return { name, message: mask?.apply(message) ?? message, stack: stackOf(thrown, mask) };
}

/** Returns the text of a value that a handler logs. An error is logged with its stack and its causes. */
export function logText(value: unknown, mask?: SecretMask): string {
  if (isError(value)) return stackOf(value, mask);
  const text = textOf(value);
  return mask?.apply(text) ?? text;
}

/** Masks the sections before they are shortened, which could leave too little of a secret to recognise. */
function stackOf(error: unknown, mask: SecretMask | undefined): string {
  const sections = sectionsOf(error);
  if (mask === undefined) return fitSections(sections, STACK_MAX_BYTES);
  const masked = sections.map(({ headline, frames }) => ({
    headline: mask.apply(headline),
    frames: frames.map((frame) => mask.apply(frame)),
  }));
  return fitSections(masked, STACK_MAX_BYTES);
}

/** Lists an error, its inner errors and its causes, depth first. */
function sectionsOf(root: unknown): Section[] {
  const sections: Section[] = [];
  const seen = new Set<unknown>();
  const note = (headline: string) => void sections.push({ headline, frames: [] });

  function visit(label: string, error: unknown): void {
    if (sections.length >= MAX_VISITED_ERRORS) return;
    if (isObject(error) && seen.has(error)) return note(`${label}${headlineOf(error)} (see above)`);
    seen.add(error);
    const headline = headlineOf(error);
    sections.push({ headline: label + headline, frames: framesOf(error, headline) });
    const inner = innerErrorsOf(error);
    for (const [index, item] of inner.entries()) visit(`inner error ${index + 1}: `, item);
    const count = inner.length < MAX_INNER_ERRORS ? 0 : Number(read(read(error, 'errors'), 'length'));
    if (count > MAX_INNER_ERRORS) note(`and ${count - MAX_INNER_ERRORS} more inner errors`);
    const cause = read(error, 'cause');
    if (!isUnset(cause)) visit('caused by ', cause);
  }

  visit('', root);
  // The last error is kept, because it is the root cause.
  const omitted = sections.length - MAX_SHOWN_ERRORS;
  if (omitted > 0) sections.splice(MAX_SHOWN_ERRORS - 1, omitted, { headline: `(${omitted} more errors)`, frames: [] });
  return sections;
}

/** Returns the first errors of an AggregateError, or the two errors of the SuppressedError that `using` throws. */
function innerErrorsOf(error: unknown): readonly unknown[] {
  const suppressed = read(error, 'suppressed');
  if (suppressed !== undefined && isError(error)) return [read(error, 'error'), suppressed];
  const errors = read(error, 'errors');
  return unlessThrown(() => (Array.isArray(errors) ? [...(errors as unknown[]).slice(0, MAX_INNER_ERRORS)] : [])) ?? [];
}

function headlineOf(error: unknown): string {
  const name = nameOf(error);
  return name === undefined ? messageOf(error) : `${name}: ${messageOf(error)}`;
}

function nameOf(error: unknown): string | undefined {
  const name = read(error, 'name');
  if (isError(error)) return typeof name === 'string' ? name : 'Error';
  // An error that was serialized, or that comes from an old library, is a plain object with a name and a message.
  return typeof name === 'string' && typeof read(error, 'message') === 'string' ? name : undefined;
}

function messageOf(error: unknown): string {
  const message = read(error, 'message');
  if (isError(error)) return isUnset(message) ? '' : safeText(message);
  const hasStack = typeof message === 'string' && typeof read(error, 'stack') === 'string';
  return hasStack || nameOf(error) !== undefined ? safeText(message) : safeText(error);
}

/** Returns the start of a value's text, without the credentials that an object may hold. */
function safeText(value: unknown): string {
  const text = textOf(value).slice(0, MAX_TEXT_CHARACTERS);
  return isObject(value) ? text.replace(SECRET_FIELD, '$1[hidden]').replace(SECRET_HEADER, '$1[hidden]') : text;
}

function framesOf(error: unknown, headline: string): readonly string[] {
  const stack = read(error, 'stack');
  if (typeof stack !== 'string' || headline.startsWith(stack)) return [];
  if (stack.startsWith(`${headline}\n`)) return stack.slice(headline.length + 1).split('\n');
  // The name or the message has changed since the error was created, or the stack comes from another language.
  return stack.match(/^ +at .*$/gm) ?? stack.split('\n');
}

/** Whether the value is an Error. Unlike `instanceof` alone, this also recognizes errors of another VM context. */
function isError(value: unknown): boolean {
  return types.isNativeError(value) || unlessThrown(() => value instanceof Error) === true;
}

function read(value: unknown, key: string): unknown {
  return unlessThrown(() => (value as Fields | null | undefined)?.[key]);
}
