/**
 * Whether `await` would wait for the value. `instanceof Promise` would miss Prisma and Knex queries, and Node's own
 * promises under jest.
 */
export function isPromiseLike<Value>(value: Value | PromiseLike<Value>): value is PromiseLike<Value> {
  return typeof (value as PromiseLike<Value> | null | undefined)?.then === 'function';
}

/** Calls `next` with the value: synchronously for a plain value, or after it resolves for a promise. */
export function whenResolved<Value, Next>(value: Value | PromiseLike<Value>, next: (value: Value) => Next) {
  return isPromiseLike(value) ? Promise.resolve(value).then(next) : next(value);
}
