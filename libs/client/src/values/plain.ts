export type Fields = Readonly<Record<string, unknown>>;

/** Whether the value is an object literal, or has no prototype. Objects of another VM context count too. */
export function isPlainObject(value: unknown): value is Fields {
  if (!isObject(value)) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Whether the value is an array, and not an instance of a subclass of Array. */
export function isPlainArray(value: unknown): value is readonly unknown[] {
  // `Array.prototype` is itself an array, in every VM context. The prototype of a subclass is not.
  return Array.isArray(value) && Array.isArray(Object.getPrototypeOf(value));
}

export function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null;
}

export function classNameOf(instance: object): string {
  const name: unknown = (instance.constructor as { readonly name?: unknown } | undefined)?.name;
  return typeof name === 'string' && name !== '' ? name : 'a class';
}

/** Returns an instance's methods and getters, apart from those of the `Object.prototype` of its VM context. */
export function inheritedMembersOf(instance: object): [name: string, member: PropertyDescriptor][] {
  const prototype = Object.getPrototypeOf(instance) as object;
  if (Object.getPrototypeOf(prototype) === null) return [];
  const members = Object.entries(Object.getOwnPropertyDescriptors(prototype));
  return [...members.filter(([name]) => name !== 'constructor'), ...inheritedMembersOf(prototype)];
}

/** Whether an option counts as not given. JavaScript callers pass null as well as undefined. */
export function isUnset(value: unknown): value is null | undefined {
  return value === undefined || value === null;
}

/** Returns a shallow copy without the fields that are undefined or null. */
export function withoutUnset<Given extends object>(given: Given): Given {
  return Object.fromEntries(Object.entries(given).filter(([, value]) => !isUnset(value))) as Given;
}
