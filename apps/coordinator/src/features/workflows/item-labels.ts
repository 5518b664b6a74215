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
  const sampleFields = sample.map(fieldsOf);
  const paths = distinguishingPaths(sampleFields.filter(({ size }) => size > 0));
  const room = Math.floor((MAX_LABEL_CHARACTERS + 1) / paths.length) - 1;
  const shorteners = paths.map((path) => {
    const texts = sampleFields.flatMap((fields) => fieldText(path, fields.get(path)) ?? []);
    return { path, shorten: shortenerFor(texts, room) };
  });
  const shortenWhole = shortenerFor(sample, MAX_LABEL_CHARACTERS);
  if (paths.length === 0) return shortenWhole;
  return (item) => {
    const fields = fieldsOf(item);
    const texts = shorteners.flatMap(({ path, shorten }) => {
      const text = fieldText(path, fields.get(path));
      return text === undefined ? [] : shorten(text);
    });
    return texts.join(' ') || shortenWhole(item);
  };
}

/** A position in a list says nothing to a reader, so it is left out. */
function fieldText(path: string, value: string | undefined): string | undefined {
  return value === undefined || /^\d+$/.test(path) ? value : `${path}=${value}`;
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
