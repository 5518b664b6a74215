/** The names of the classes of the error that each replayed error stands for. */
export const replayedClassNames = new WeakMap<object, readonly string[]>();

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
  return replayedClassNames.get(error) ?? prototypesOf(error).flatMap((prototype) => classOf(prototype)?.name ?? []);
}

export function classOf(prototype: object): { readonly name: string } | undefined {
  const constructor: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  return typeof constructor === 'function' ? constructor : undefined;
}
