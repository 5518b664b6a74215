import { isFields } from './table.js';

/** Describes each place where `actual` differs from what a scenario expects. The README has the rules. */
export function mismatches(actual: unknown, expected: unknown, path: string): string[] {
  const mismatch = [`${path} is ${JSON.stringify(actual)}, but should be ${JSON.stringify(expected)}`];
  if (Array.isArray(expected)) {
    const items = actual ?? [];
    if (!Array.isArray(items) || items.length !== expected.length) return mismatch;
    return expected.flatMap((item, index) => mismatches(items[index], item, `${path}[${index}]`));
  }
  if (!isFields(expected)) {
    const isAbsent = actual === undefined || actual === null;
    return actual === expected || (isAbsent && !expected) ? [] : mismatch;
  }
  if ('not' in expected) return mismatches(actual, expected.not, path).length > 0 ? [] : mismatch;
  if (typeof expected.contains === 'string') {
    return typeof actual === 'string' && actual.includes(expected.contains) ? [] : mismatch;
  }
  if (!isFields(actual)) return mismatch;
  return Object.entries(expected).flatMap(([name, value]) => mismatches(actual[name], value, `${path}.${name}`));
}
