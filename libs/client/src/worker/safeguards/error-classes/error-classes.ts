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
import { classNamesOf, classOf, prototypesOf } from '../../durable/class-names.js';
import { DurableStepError } from '../../durable/errors.js';

/** For each replayed error, the prototypes of the classes that `instanceof` has recognized. */
const recognized = new WeakMap<object, Set<object>>();
/** For each error that a step has thrown, whether the step's handler has ended. */
const stepErrors = new WeakMap<object, () => boolean>();
const ordinaryHasInstance = Function.prototype[Symbol.hasInstance];

/** The error of a step is an instance of the same classes in every attempt: those declared with `extends Error`. */
export const errorClasses: Safeguard = {
  stepFailed(error, hasHandlerEnded) {
    stepErrors.set(error, hasHandlerEnded);
    unlessThrown(() => guardUnknowableClasses(error));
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
 * A replay can't recognize the classes that don't extend Error, and might take another branch than the first run. So
 * `instanceof` throws if it finds that a step's error has such a class. It must not fail the job by itself, because
 * `util.inspect` makes the same test for every error that is logged, and ignores the exception.
 */
function guardUnknowableClasses(thrown: object): void {
  const classes = prototypesOf(thrown).flatMap((prototype) => classOf(prototype) ?? []);
  if (Array.isArray(thrown) || classes.some((it) => it.name === 'DOMException')) return;
  for (const unknowable of classes.filter((it) => !extendsError(it))) {
    if (Reflect.get(unknowable, Symbol.hasInstance) !== ordinaryHasInstance) continue;
    Object.defineProperty(unknowable, Symbol.hasInstance, {
      value: refuseStepError,
      configurable: true,
      writable: true,
    });
  }
}

function refuseStepError(this: { readonly name: string }, value: unknown): boolean {
  if (!ordinaryHasInstance.call(this, value)) return false;
  const hasHandlerEnded = stepErrors.get(value as object);
  if (hasHandlerEnded === undefined || hasHandlerEnded()) return true;
  throw new DurableStepError(
    `the handler tests the error of a step with \`instanceof ${this.name}\`, but a replay recognizes only classes that are declared with \`extends Error\`: test the error's name or code, or catch it inside the step (safeguard error-classes)`,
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
