/*
 * Makes `error instanceof CardDeclined` give the same answer in a replay as in the first run.
 *
 * A journal holds only the names of an error's classes, and JavaScript can't look up a class by its name. But every
 * class that extends Error inherits Error's static methods, including `Symbol.hasInstance`, which `instanceof` calls.
 * So a process that replays an error defines that method on Error. The method answers as usual for every value except a
 * replayed error.
 */
import { unlessThrown } from '../../../values/text-of.js';
import type { Safeguard } from '../../core/safeguard.js';
import { classNamesOf, classOf, prototypesOf, replayedClassNames } from '../../durable/class-names.js';
import { warnAs } from '../warning.js';

/** For each replayed error, the prototypes of the classes that `instanceof` has recognized. */
const recognized = new WeakMap<object, Set<object>>();
const ordinaryHasInstance = Function.prototype[Symbol.hasInstance];

/** The error of a step is an instance of the same classes in every attempt: those declared with `extends Error`. */
export const errorClasses: Safeguard = {
  stepFailed(error) {
    unlessThrown(() => leaveUnknowableClasses(error));
  },

  errorReplayed(error, missingFields) {
    recognized.set(error, new Set());
    if (!Object.hasOwn(Error, Symbol.hasInstance)) {
      Object.defineProperty(Error, Symbol.hasInstance, { value: hasInstance, configurable: true, writable: true });
    }
    for (const name of missingFields) {
      const missing = Object.getOwnPropertyDescriptor(error, name);
      Object.defineProperty(error, name, { get: (): unknown => methodOf(error, name) ?? missing?.get?.() });
    }
  },
};

/** Finds a method of a replayed error. Only the classes that `instanceof` has recognized are known. */
function methodOf(error: object, name: string): unknown {
  const prototypes = [...(recognized.get(error) ?? [])];
  const nearest = prototypes.find((prototype) => !prototypes.some((other) => inherits(other, prototype)));
  return nearest !== undefined && name in nearest ? Reflect.get(nearest, name, error) : undefined;
}

/**
 * Changes a thrown object's prototype so that `instanceof` is false for its classes that don't extend Error. A replay
 * can't recognize those classes, and the first run must take the same branch as a replay. The object keeps its fields
 * and methods.
 */
function leaveUnknowableClasses(thrown: object): void {
  const prototypes = prototypesOf(thrown);
  const classes = prototypes.flatMap((prototype) => classOf(prototype) ?? []);
  const [unknowable] = classes;
  if (unknowable === undefined || Array.isArray(thrown) || classes.some((it) => it.name === 'DOMException')) return;
  if (replayedClassNames.has(thrown) || extendsError(unknowable)) return;
  const kept = prototypes.findIndex((prototype) => extendsError(classOf(prototype)));
  const left = kept < 0 ? prototypes : prototypes.slice(0, kept);
  const standIn = Object.create(Reflect.getPrototypeOf(left.at(-1) ?? thrown)) as object;
  for (const prototype of left.toReversed()) {
    for (const key of Reflect.ownKeys(prototype).filter((it) => it !== 'constructor')) {
      Object.defineProperty(standIn, key, { ...Object.getOwnPropertyDescriptor(prototype, key), configurable: true });
    }
  }
  Reflect.setPrototypeOf(thrown, standIn);
  warnAs(
    'error-classes',
    'SYNOD_VALUE_CHANGED',
    `step error ${unknowable.name}`,
    `\`instanceof ${unknowable.name}\` is false for the error of a step, because a replay recognizes only classes that are declared with \`extends Error\`: test the error's name or code, or catch it inside the step`,
  );
}

function hasInstance(this: { readonly name: string; readonly prototype: object }, value: unknown): boolean {
  if (ordinaryHasInstance.call(this, value)) return true;
  const prototypes = recognized.get(value as object);
  if (prototypes === undefined || !classNamesOf(value as object).includes(this.name)) return false;
  prototypes.add(this.prototype);
  return true;
}

/** Compares names, because each VM context has its own Error. */
function extendsError(candidate: unknown): boolean {
  if (typeof candidate !== 'function') return false;
  return candidate.name === 'Error' || extendsError(Reflect.getPrototypeOf(candidate));
}

function inherits(value: object, prototype: object): boolean {
  return Object.prototype.isPrototypeOf.call(prototype, value);
}
