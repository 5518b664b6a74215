import type { ArraySpec } from '@synod/client';
import { parseIndexes, UnsupportedIndexes } from '../values/array-indexes.js';
import { isFields, keysOf, malformed, messageOf, refuseUnknown, scalar, wholeNumber } from './fields.js';
import type { FilePlace } from './file-place.js';

/** Parses `array`, which is a size, a mapping, or indexes such as `0-99%10` or `[0, 1, 2]`. */
export function parseArray(value: unknown, place: FilePlace): ArraySpec {
  if (isFields(value)) {
    refuseUnknown(value, keysOf('ArraySpec'), place);
    return messageOf('ArraySpec', value, place);
  }
  const text = Array.isArray(value) ? listText(value, place) : value;
  try {
    const array = typeof text === 'string' ? parseIndexes(text, 'file') : undefined;
    return array ?? { size: wholeNumber(value, place) };
  } catch (error) {
    if (error instanceof UnsupportedIndexes) throw malformed(place, `${String(text)} ${error.message}`);
    throw error;
  }
}

/** Writes a YAML list of indexes as text. A single number becomes a range, so that it isn't read as a size. */
function listText(list: readonly unknown[], place: FilePlace): string {
  const text = list.map((item) => scalar(item, place)).join(',');
  if (!/^\d[\d,:%-]*$/.test(text))
    throw malformed(place, 'takes a size or indexes; for other items, write forEach in a step under jobs:');
  return /^\d+$/.test(text) ? `${text}-${text}` : text;
}
