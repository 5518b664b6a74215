// The library copies and checks settings as the own fields of an object. An instance can keep its content elsewhere: in
// its prototype, behind getters, or inside the engine, as a Date does. That content must not be ignored.
import { invalid } from '../errors.js';
import { classNameOf, inheritedMembersOf, isObject, type Fields } from '../values/plain.js';
import { refusedValue } from '../values/text-of.js';

/**
 * Returns an object of settings as a plain object, in which inherited fields and getters are own fields. A plain object
 * is returned as it is. `names` are the known settings, so that a class may have other getters. Without `names`, every
 * getter is a setting.
 * @throws SynodClientError `invalidArgument` for a value that holds something else than settings, such as a Date
 */
export function settingsOf<Given>(given: Given, field: string, names?: Iterable<string>): Given {
  if (!isObject(given)) {
    throw invalid(field, given === undefined ? 'is missing' : `must be an object, not ${refusedValue(given)}`);
  }
  const prototype: unknown = Object.getPrototypeOf(given);
  if (prototype === Object.prototype || prototype === null) return given;
  refuseBuiltIn(given, field);

  const settings: Record<string, unknown> = { ...given };
  for (const name in given as Fields) {
    // Methods are not settings, but `for...in` lists those of a class that was compiled for ES5.
    if (!Object.hasOwn(settings, name) && typeof given[name] !== 'function') settings[name] = given[name];
  }
  const getters = inheritedMembersOf(given).flatMap(([name, member]) => (member.get ? [name] : []));
  for (const name of names ?? getters) {
    if (name in given && !Object.hasOwn(settings, name)) settings[name] = given[name];
  }
  if (getters.length > 0 && Object.keys(settings).length === 0) throw holdsNoSettings(given, field);
  return settings as Given;
}

/**
 * Refuses a built-in object without fields, such as a Date, a Map, a promise or a `Temporal.Duration`. It would pass
 * for `{}`.
 * @throws SynodClientError `invalidArgument`
 */
export function refuseBuiltIn(given: object, field: string): void {
  // Unlike `instanceof`, the tag also tells the objects of another VM context.
  const isBuiltIn = Object.prototype.toString.call(given) !== '[object Object]';
  if (isBuiltIn && Object.keys(given).length === 0) throw holdsNoSettings(given, field);
}

function holdsNoSettings(given: object, field: string): Error {
  if (typeof (given as Fields)['then'] === 'function') return invalid(field, 'is a promise: await it first');
  return invalid(
    field,
    `is an instance of ${classNameOf(given)}, whose content would be ignored: give a plain object with named settings`,
  );
}
