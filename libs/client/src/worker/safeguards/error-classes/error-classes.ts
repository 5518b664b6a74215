/*
 * Makes `error instanceof CardDeclined` give the same answer in a replay as in the first run.
 *
 * A journal holds only the names of an error's classes, and JavaScript can't look up a class by its name. But every
 * class that extends Error inherits Error's static methods, including `Symbol.hasInstance`, which `instanceof` calls.
 * So a process that replays an error defines that method on Error. The method answers as usual for every value except a
 * replayed error.
 */
import { warnOnce } from '../../../warnings.js';

interface ReplayedClasses {
  readonly names: readonly string[];
  /** The prototypes of the classes that `instanceof` has recognized. */
  readonly prototypes: Set<object>;
}

const replayed = new WeakMap<object, ReplayedClasses>();
const ordinaryHasInstance = Function.prototype[Symbol.hasInstance];

/** Lists the prototypes of an object, the nearest first, without those of Error and Object. */
export function prototypesOf(value: object): object[] {
  const prototypes: object[] = [];
  for (let next = Reflect.getPrototypeOf(value); next !== null; next = Reflect.getPrototypeOf(next)) {
    if (Reflect.getPrototypeOf(next) === null || classOf(next)?.name === 'Error') break;
    prototypes.push(next);
  }
  return prototypes;
}

/** Lists the names of an error's classes, the most specific first. */
export function classNamesOf(error: object): readonly string[] {
  return replayed.get(error)?.names ?? prototypesOf(error).flatMap((prototype) => classOf(prototype)?.name ?? []);
}

/** Makes a replayed error an instance of each subclass of Error that has one of these names. */
export function joinClasses(error: object, names: readonly string[]): void {
  if (names.length === 0) return;
  replayed.set(error, { names, prototypes: new Set() });
  if (!Object.hasOwn(Error, Symbol.hasInstance)) {
    Object.defineProperty(Error, Symbol.hasInstance, { value: hasInstance, configurable: true, writable: true });
  }
}

/** Finds a method of a replayed error. Only the classes that `instanceof` has recognized are known. */
export function methodOf(error: object, name: string): unknown {
  const prototypes = [...(replayed.get(error)?.prototypes ?? [])];
  const nearest = prototypes.find((prototype) => !prototypes.some((other) => inherits(other, prototype)));
  return nearest !== undefined && name in nearest ? Reflect.get(nearest, name, error) : undefined;
}

/**
 * Changes a thrown object's prototype so that `instanceof` is false for its classes that don't extend Error. A replay
 * can't recognize those classes, and the first run must take the same branch as a replay. The object keeps its fields
 * and methods.
 */
export function leaveUnknowableClasses(thrown: object): void {
  const prototypes = prototypesOf(thrown);
  const classes = prototypes.flatMap((prototype) => classOf(prototype) ?? []);
  const [unknowable] = classes;
  if (unknowable === undefined || Array.isArray(thrown) || classes.some((it) => it.name === 'DOMException')) return;
  if (replayed.has(thrown) || extendsError(unknowable)) return;
  const kept = prototypes.findIndex((prototype) => extendsError(classOf(prototype)));
  const left = kept < 0 ? prototypes : prototypes.slice(0, kept);
  const standIn = Object.create(Reflect.getPrototypeOf(left.at(-1) ?? thrown)) as object;
  for (const prototype of left.toReversed()) {
    for (const key of Reflect.ownKeys(prototype).filter((it) => it !== 'constructor')) {
      Object.defineProperty(standIn, key, { ...Object.getOwnPropertyDescriptor(prototype, key), configurable: true });
    }
  }
  Reflect.setPrototypeOf(thrown, standIn);
  warnOnce(
    'SYNOD_VALUE_CHANGED',
    `step error ${unknowable.name}`,
    `\`instanceof ${unknowable.name}\` is false for the error of a step, because a replay recognizes only classes that are declared with \`extends Error\`: test the error's name or code, or catch it inside the step`,
  );
}

function hasInstance(this: { readonly name: string; readonly prototype: object }, value: unknown): boolean {
  if (ordinaryHasInstance.call(this, value)) return true;
  const classes = replayed.get(value as object);
  if (classes?.names.includes(this.name) !== true) return false;
  classes.prototypes.add(this.prototype);
  return true;
}

function classOf(prototype: object): { readonly name: string } | undefined {
  const constructor: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  return typeof constructor === 'function' ? constructor : undefined;
}

/** Compares names, because each VM context has its own Error. */
function extendsError(candidate: unknown): boolean {
  if (typeof candidate !== 'function') return false;
  return candidate.name === 'Error' || extendsError(Reflect.getPrototypeOf(candidate));
}

function inherits(value: object, prototype: object): boolean {
  return Object.prototype.isPrototypeOf.call(prototype, value);
}
