import { Agent, fetch, Pool, request } from 'undici';
import { quantityHandler } from './shop.mjs';

/** More than the ten listeners from which Node suspects a leak. */
const CALLS = 25;
const { STOCK_URL } = process.env;

const agent = new Agent();
let lazyPool;

class HttpError extends Error {
  name = 'HttpError';
}

async function quantityIn({ statusCode, body }) {
  const text = await body.text();
  if (statusCode !== 200) throw new HttpError(`status ${statusCode}`);
  return Number(text);
}

/** If one call fails, the others are still running when the handler throws. */
async function largestOfMany(call) {
  return Math.max(...(await Promise.all(Array.from({ length: CALLS }, call))));
}

export const undiciHandlers = [
  quantityHandler('undici.agentAtImport', async (text, signal) =>
    quantityIn(await request(`${STOCK_URL}/stock/${text}`, { dispatcher: agent, signal })),
  ),

  quantityHandler('undici.manyCallsOfLazyPool', (text, signal) => {
    lazyPool ??= new Pool(STOCK_URL, { connections: 4 });
    return largestOfMany(() => lazyPool.request({ method: 'GET', path: `/stock/${text}`, signal }).then(quantityIn));
  }),

  quantityHandler('undici.manyFetches', (text, signal) =>
    largestOfMany(async () => {
      const response = await fetch(`${STOCK_URL}/stock/${text}`, { signal });
      if (!response.ok) throw new HttpError(`status ${response.status}`);
      return response.json();
    }),
  ),
];
