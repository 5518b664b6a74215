/**
 * Whether the value is a promise or another object with a `then` method. `instanceof Promise` isn't enough: it is false
 * for Prisma and Knex queries, and under jest even for promises from Node's built-in modules.
 */
export function isPromiseLike<Value>(value: Value | PromiseLike<Value>): value is PromiseLike<Value> {
  return typeof (value as PromiseLike<Value> | null | undefined)?.then === 'function';
}

/** Calls `next` with the value: synchronously for a plain value, or after it resolves for a promise. */
export function whenResolved<Value, Next>(value: Value | PromiseLike<Value>, next: (value: Value) => Next) {
  return isPromiseLike(value) ? Promise.resolve(value).then(next) : next(value);
}
