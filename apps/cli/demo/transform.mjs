// The step `transform` of nightly-sales.yaml: adds up a day's orders in euros. The orders are generated from the date.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const DAY_MS = 86_400_000;
const { SYNOD_DATE, SYNOD_PARAM_SKIP_INVALID, SYNOD_RESULT, SYNOD_RESULTS } = process.env;

function resultOf(step) {
  return JSON.parse(readFileSync(join(SYNOD_RESULTS, step), 'utf8'));
}

function generateOrders(count, currencies) {
  const orders = Array.from({ length: count }, (_, index) => ({
    id: 10_000 + index,
    price: { amount: 5 + ((index * 37) % 120), currency: currencies[index % currencies.length] },
  }));
  const day = Date.parse(SYNOD_DATE) / DAY_MS;
  if (day % 6 === 0) orders[Math.floor(count / 2)].price = null;
  return orders;
}

function toEuros({ id, price }, rates) {
  if (price === null) throw new Error(`order ${id} of ${SYNOD_DATE} has no price`);
  return price.amount * rates[price.currency];
}

const rates = resultOf('fetch-rates');
const all = generateOrders(resultOf('extract-orders').rows, Object.keys(rates));
const orders = SYNOD_PARAM_SKIP_INVALID === 'true' ? all.filter(({ price }) => price !== null) : all;
console.log(`Converting ${orders.length} of ${all.length} orders to EUR`);
const revenue = Math.round(orders.reduce((sum, order) => sum + toEuros(order, rates), 0));
console.log(`Revenue: ${revenue} EUR`);
writeFileSync(SYNOD_RESULT, JSON.stringify({ orders: orders.length, revenue, tables: ['sales', 'taxes'] }));
