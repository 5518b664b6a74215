import { invalidOption } from '../errors.js';
import { isObject, isUnset } from '../values/plain.js';
import { refusedValue } from '../values/text-of.js';

/** Advice for options that users expect from other libraries, or from the Python worker. */
const HINTS: ReadonlyMap<string, string> = new Map([
  ['address', "write addresses: ['host:port']"],
  ['concurrency', 'write capacity'],
  ['queues', 'a worker takes the jobs of its handlers from all queues that its token allows'],
]);

/**
 * Refuses options that `owner` would ignore. `known` has a key for each option, so that the compiler keeps it complete.
 * @throws SynodClientError `invalidArgument`
 */
export function checkOptionNames<Options>(owner: string, options: Options, known: Record<keyof Options, true>): void {
  const names = Object.keys(known);
  if (!isObject(options)) {
    throw invalidOption('options', `${owner} takes an object such as { ${names[0]} }, not ${refusedValue(options)}`);
  }
  for (const [name, value] of Object.entries(options)) {
    if (isUnset(value) || names.includes(name)) continue;
    throw invalidOption(name, `${owner} has no option ${name}: ${HINTS.get(name) ?? 'check its name'}`);
  }
}
