// A shopping cart that takes the messages `add`, `remove` and `checkout`, and is abandoned after a day without any.
// Send to it by id. Sent by unique key, a message after the checkout would start a new cart.
import { defineHandler } from '@synod/client';

const DAY_MS = 86_400_000;
const TOPICS = ['add', 'remove', 'checkout'];
/** Each `receive` adds an entry to the journal, which holds 1,000. */
const MESSAGES_PER_ROUND = 100;

export const cart = defineHandler('cart');

export function cartHandler(shop) {
  return cart.handler(async ({ payload, receive, step, restart }) => {
    // A replay receives the same messages again, and so builds the same list.
    let { items = [] } = payload;
    const { customer } = payload;

    for (let count = 0; count < MESSAGES_PER_ROUND; count += 1) {
      const [message] = await receive(`message-${count}`, { topics: TOPICS, timeoutMs: DAY_MS });
      if (message === undefined) return { abandoned: items };
      if (message.topic === 'add') items = [...items, message.data];
      if (message.topic === 'remove') items = items.filter((item) => item !== message.data);
      if (message.topic === 'checkout') {
        await step('order', ({ key }) => shop.order({ customer, items }, { key }), { retry: { maxAttempts: 10 } });
        return { ordered: items };
      }
    }
    return restart({ customer, items });
  });
}
