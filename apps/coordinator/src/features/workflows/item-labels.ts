// Labels each item of a step with what tells it from the step's other items.
import { distinguishingPaths, fieldsOf } from './item-fields.js';

const MAX_LABEL_CHARACTERS = 60;
/** How many characters a label keeps before the place where long texts begin to differ. */
const CONTEXT_CHARACTERS = 8;
/** A step may have very many items, so only this many of them are compared. */
const MAX_COMPARED_ITEMS = 200;
const MAX_COMPARED_CHARACTERS = 100_000;

type Labeller = (item: string) => string;

const labellers = new WeakMap<readonly string[], Labeller>();

/** Returns the label of one of `items`, in one short line. An object is labelled by fields, as in `customer=acme`. */
export function itemLabel(items: readonly string[], item: string): string {
  let labeller = labellers.get(items);
  if (labeller === undefined) labellers.set(items, (labeller = labellerFor(sampleOf(items))));
  // An escape in JSON can stand for half of a character, which a response can't carry.
  return labeller(item).replaceAll(/[\p{Cc}\p{Cs}\p{Bidi_Control}\p{Zl}\p{Zp}]+/gu, ' ');
}

/** Takes items from the start and from the whole list, because some fields change with each item and others rarely. */
function sampleOf(items: readonly string[]): string[] {
  const count = Math.min(items.length, MAX_COMPARED_ITEMS / 2);
  const sample = new Set<string>();
  let characters = 0;
  for (let at = 0; at < count && characters < MAX_COMPARED_CHARACTERS; at += 1) {
    for (const item of [items[at] ?? '', items[Math.floor((at * items.length) / count)] ?? '']) {
      if (!sample.has(item)) characters += item.length;
      sample.add(item);
    }
  }
  return [...sample];
}

function labellerFor(sample: readonly string[]): Labeller {
  const shortenWhole = shortenerFor(sample, MAX_LABEL_CHARACTERS);
  const sampleFields = sample.map(fieldsOf).filter(({ size }) => size > 0);
  const paths = distinguishingPaths(sampleFields);
  if (paths.length === 0) return shortenWhole;
  const roomOfValue = Math.floor((MAX_LABEL_CHARACTERS + 1) / paths.length) - 1;
  const columns = paths.map((path) => {
    const values = sampleFields.flatMap((fields) => fields.get(path) ?? []);
    return { path, shorten: shortenerFor(values, roomOfValue) };
  });
  return (item) => {
    const fields = fieldsOf(item);
    const shown = columns.flatMap(({ path, shorten }) => {
      const value = fields.get(path);
      return value === undefined ? [] : { named: namedValue(path, value), value, short: shorten(value) };
    });
    // A label that is too long loses the names of its fields first, and only then parts of their values.
    const forms = (['named', 'value', 'short'] as const).map((form) => shown.map((field) => field[form]).join(' '));
    return forms.find(({ length }) => length <= MAX_LABEL_CHARACTERS) || shortenWhole(item);
  };
}

/** A position in a list says nothing to a reader, so it is left out. */
function namedValue(path: string, value: string): string {
  return /^\d+$/.test(path) ? value : `${path}=${value}`;
}

/** Returns a function that cuts the middle of a long text, or its start if the texts begin to differ in that middle. */
function shortenerFor(texts: readonly string[], maxLength: number): Labeller {
  const tailLength = Math.floor(maxLength / 2);
  const headLength = maxLength - tailLength - 1;
  const sharedLength = sharedStartLength(texts);
  return (text) => {
    if (text.length <= maxLength) return text;
    const hidesDifference = sharedLength >= headLength && sharedLength < text.length - tailLength;
    const start = sharedLength - Math.min(CONTEXT_CHARACTERS, Math.floor(headLength / 3));
    const rest = hidesDifference ? `…${wholeCharacters(text.slice(start))}` : text;
    if (rest.length <= maxLength) return rest;
    return `${wholeCharacters(rest.slice(0, headLength))}…${wholeCharacters(rest.slice(-tailLength))}`;
  };
}

function sharedStartLength([first = '', ...others]: readonly string[]): number {
  let length = 0;
  while (length < first.length && others.every((other) => other[length] === first[length])) length += 1;
  return length;
}

/** Removes the halves of surrogate pairs that a cut has left at the ends of a text. */
function wholeCharacters(text: string): string {
  return text.replace(/^[\udc00-\udfff]/, '').replace(/[\ud800-\udbff]$/, '');
}
