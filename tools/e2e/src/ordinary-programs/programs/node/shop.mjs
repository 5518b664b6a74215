// What the other modules share. Their handlers read a quantity from a text, each with the help of a library.
import { defineHandler } from '@synod/client';

class NegativeQuantityError extends Error {
  name = 'NegativeQuantityError';
}

/** Defines a handler that gets its quantity from `read(text, signal)`, and fails if that is negative. */
export function quantityHandler(name, read) {
  return defineHandler(name).handler(async ({ payload, signal }) => {
    const quantity = await read(payload.text, signal);
    if (quantity < 0) throw new NegativeQuantityError(`${quantity} is negative`);
    return quantity;
  });
}
