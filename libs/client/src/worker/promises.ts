/** Whatever `await` would wait for. Queries of Prisma or Knex are no instances of `Promise`, nor are Node's own promises under jest. */
export function isPromiseLike<Value>(value: Value | PromiseLike<Value>): value is PromiseLike<Value> {
  return typeof (value as PromiseLike<Value> | null | undefined)?.then === 'function';
}

/** `next` of a value that is there, or comes later. */
export function whenThere<Value, Next>(value: Value | PromiseLike<Value>, next: (value: Value) => Next) {
  return isPromiseLike(value) ? Promise.resolve(value).then(next) : next(value);
}
