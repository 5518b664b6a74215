import type { StatusRange } from '@synod/client';
import { InvalidValue } from './invalid-value.js';

/** Parses a comma-separated list of statuses and ranges, such as `200-299,404`. @throws InvalidValue */
export function parseStatuses(text: string): StatusRange[] {
  return text.split(',').map((part) => {
    const match = /^\s*([1-5]\d\d)(?:\s*-\s*([1-5]\d\d))?\s*$/.exec(part);
    const from = Number(match?.[1]);
    const to = match?.[2] === undefined ? from : Number(match[2]);
    if (match === null || to < from) throw new InvalidValue('statuses or ranges of them, such as 200-299,404');
    return { from, to };
  });
}
