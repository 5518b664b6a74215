import { defineHandler } from '@synod/client';
import { simulateWork } from './simulate-work.js';

const COOL_OFF_MS = 5_000;
const APPROVAL_TIMEOUT_MS = 30 * 24 * 3_600_000;

interface Order {
  readonly customer: string;
  readonly email: string;
  readonly totalEuros: number;
}

const printLabel = defineHandler<Order, { tracking: string }>('print-label');

const labelHandler = printLabel.handler(async ({ payload, jobId, log, signal }) => {
  log(`Printing a label for ${payload.customer}`);
  await simulateWork(1_500, signal);
  return { tracking: `PARCEL-${jobId.slice(-6).toUpperCase()}` };
});

const orderHandler = defineHandler<Order>('fulfil-order').handler(async (context) => {
  const { customer, email, totalEuros } = context.payload;
  const { paymentId } = await context.step('charge', async ({ key, signal }) => {
    context.log(`Charging ${totalEuros} euros`);
    await simulateWork(1_000, signal);
    return { paymentId: `pay_${key.slice(0, 12)}` };
  });
  await context.sleep('cool-off', COOL_OFF_MS);
  try {
    const prompt = `Ship the order of ${customer} for ${totalEuros} euros?`;
    await context.waitForSignal('approve', { prompt, timeoutMs: APPROVAL_TIMEOUT_MS });
  } catch (error) {
    await context.step('refund', async ({ signal }) => {
      context.log(`Refunding ${paymentId}`);
      await simulateWork(1_000, signal);
    });
    throw error;
  }
  const { tracking } = await context.call('label', printLabel.job(context.payload));
  await context.step('notify', async ({ signal }) => {
    context.log(`Sending ${tracking} to ${email}`);
    await simulateWork(500, signal);
  });
  return { paymentId, tracking };
});

/** The handler with durable steps, and the handler that it calls. */
export const ORDER_HANDLERS = [orderHandler, labelHandler];
