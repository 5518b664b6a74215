// JavaScript callers are not type-checked, and TypeScript checks only literals for unknown options. An option that is
// misspelt or in the wrong argument would be ignored, so each call checks its arguments before it does anything.
import { invalid } from '../errors.js';
import { isObject, isUnset } from '../values/plain.js';
import { refusedValue } from '../values/text-of.js';
import { refuseBuiltIn, settingsOf } from './settings.js';

/**
 * Checks one argument. The rule for an object of options returns them as a plain object, which the method gets instead.
 * `~options` carries their names, and doesn't exist at run time.
 * @throws SynodClientError `invalidArgument`
 */
export type ArgumentRule<Name extends PropertyKey> = Check & {
  readonly '~options'?: Readonly<Record<Name, true>>;
};

type Check = (value: unknown) => object | void;

/** A rule for each argument of each of the methods. The compiler demands a rule for a new method or option. */
export type MethodRules<Api, Method extends keyof Api = keyof Api> = {
  readonly [Name in Method]: Api[Name] extends (...given: infer Given) => unknown
    ? { readonly [Index in keyof Given]-?: ArgumentRule<keyof NonNullable<Given[Index]>> }
    : never;
};

type Kind = 'string' | 'key' | 'number' | 'boolean' | 'function' | 'object' | 'bytes' | 'list' | 'signal' | 'any';

const KINDS: Readonly<Record<Kind, { readonly form: string; readonly accepts: (value: unknown) => boolean }>> = {
  string: { form: 'a string', accepts: (value) => typeof value === 'string' },
  key: {
    form: 'a string or an integer',
    accepts: (value) => typeof value === 'string' || typeof value === 'bigint' || Number.isSafeInteger(value),
  },
  number: { form: 'a number', accepts: (value) => typeof value === 'number' && !Number.isNaN(value) },
  boolean: { form: 'true or false', accepts: (value) => typeof value === 'boolean' },
  function: { form: 'a function', accepts: (value) => typeof value === 'function' },
  object: { form: 'an object', accepts: (value) => isObject(value) && !Array.isArray(value) },
  bytes: { form: 'a Uint8Array', accepts: (value) => ArrayBuffer.isView(value) },
  list: { form: 'a list', accepts: Array.isArray },
  signal: { form: 'an AbortSignal', accepts: (value) => isObject(value) && 'aborted' in value },
  any: { form: 'anything', accepts: () => true },
};

/** The rule for an argument that the method checks by itself, such as a job. */
export const CHECKED_LATER: Check = () => undefined;

/** The rule for an argument that must be given. */
export function needed(name: string, kind: Kind = 'string'): Check {
  return (value) => checkKind(name, kind, value);
}

export function optional(name: string, kind: Kind): Check {
  return (value) => (value === undefined ? undefined : checkKind(name, kind, value));
}

/** The rule for an object of options. An option that is undefined or null counts as not given. */
export function options<Name extends string>(
  kinds: Readonly<Record<Name, Kind>>,
  hintFor: (name: string) => string | undefined = () => undefined,
): ArgumentRule<Name> {
  const known = new Map(Object.entries<Kind>(kinds));
  const names = [...known.keys()];
  return (given) => {
    if (given === undefined) return undefined;
    if (KINDS.signal.accepts(given)) throw invalid('options', 'is an AbortSignal: write { signal }');
    if (!KINDS.object.accepts(given)) throw wrongKind('options', 'object', given);
    const settings = settingsOf(given as Record<string, unknown>, 'options', names);
    for (const [name, value] of Object.entries(settings)) {
      if (isUnset(value)) continue;
      const kind = known.get(name);
      if (kind === undefined) {
        const inMs = known.has(`${name}Ms`) ? `write ${name}Ms, in milliseconds` : undefined;
        throw invalid(name, `is not an option here: ${inMs ?? hintFor(name) ?? `use ${names.join(', ')}`}`);
      }
      checkKind(name, kind, value);
      // A callback may be a method of the instance that was copied.
      if (kind === 'function' && settings !== given) settings[name] = (value as () => unknown).bind(given);
    }
    return settings;
  };
}

/**
 * Refuses fields that are present but undefined or null, where leaving them out has a drastic meaning. Such a value
 * usually comes from a missing setting. `meanings` says for each field what would happen.
 * @throws SynodClientError `invalidArgument`
 */
export function refuseUnset(given: object, meanings: Readonly<Record<string, string>>): void {
  for (const [name, meaning] of Object.entries(meanings)) {
    if (isObject(given) && name in given && isUnset(given[name])) {
      throw invalid(name, `is undefined, which would ${meaning}: give a value, or leave it out`);
    }
  }
}

type Rules = Readonly<Record<string, readonly Check[]>>;

/** Makes the asynchronous methods that `owner` itself defines reject arguments that break their rules. */
export function rejectBadArguments(owner: object, rules: Rules): void {
  checkMethods(owner, rules, (error) => Promise.reject(error));
}

/** Like {@link rejectBadArguments}, for methods that return no promise, and so throw. */
export function throwOnBadArguments(owner: object, rules: Rules): void {
  checkMethods(owner, rules, (error) => {
    throw error;
  });
}

function checkMethods(owner: object, rules: Rules, refuse: (error: Error) => unknown): void {
  for (const [name, argumentRules] of Object.entries(rules)) {
    if (!Object.hasOwn(owner, name)) continue;
    const method = Reflect.get(owner, name) as (...given: unknown[]) => unknown;
    Reflect.set(owner, name, function checkedMethod(this: unknown, ...given: unknown[]) {
      try {
        for (let index = 0; index < argumentRules.length; index += 1) {
          const settings = argumentRules[index]?.(given[index]);
          if (settings) given[index] = settings;
        }
        refuseSurplus(name, argumentRules.length, given[argumentRules.length]);
      } catch (error) {
        return refuse(error as Error);
      }
      return method.apply(this, given);
    });
  }
}

/**
 * Refuses options after the last of a method's `count` arguments. The index and the array that `map` passes are no options.
 * @throws SynodClientError `invalidArgument`
 */
export function refuseSurplus(method: string, count: number, surplus: unknown): void {
  if (!KINDS.object.accepts(surplus)) return;
  throw invalid(`argument ${count + 1}`, `would be ignored, because ${method} takes only ${count}: move its settings`);
}

function checkKind(name: string, kind: Kind, value: unknown): void {
  if (!KINDS[kind].accepts(value)) throw wrongKind(name, kind, value);
  if (kind === 'object') refuseBuiltIn(value as object, name);
}

function wrongKind(name: string, kind: Kind, value: unknown): Error {
  // The content of an object, and any text, may be secret.
  const shown =
    isObject(value) || typeof value === 'string' ? `a value of the type ${typeof value}` : refusedValue(value);
  return invalid(name, value === undefined ? 'is missing' : `must be ${KINDS[kind].form}, not ${shown}`);
}
