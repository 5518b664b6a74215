import { createServer } from 'node:http';
import { SpanKind, trace } from '@opentelemetry/api';
import { sendInvoice } from './jobs.mjs';

const INVOICE_PATH = /^\/orders\/(\w{1,64})\/invoice$/;

/** Serves `/orders/ID/invoice`: POST sends the invoice, GET says how that went, and DELETE cancels it. */
export function createShop(client) {
  return createServer((request, response) => {
    // With a web framework, OpenTelemetry's instrumentation starts this span for you.
    trace.getTracer('shop').startActiveSpan(request.method, { kind: SpanKind.SERVER }, async (span) => {
      const { status, body } = await answer(client, request).catch((error) => {
        console.error(error);
        return { status: 503, body: { error: 'try again later' } };
      });
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
      span.end();
    });
  });
}

async function answer(client, { method, url }) {
  const [, orderId] = INVOICE_PATH.exec(url) ?? [];
  if (orderId === undefined) return { status: 404, body: { error: 'no such path' } };
  // The job is known by the order's id, so the shop stores no id of Synod's.
  const uniqueKey = `invoice-${orderId}`;

  if (method === 'POST') {
    const { duplicate = false } = await client.submit(sendInvoice.job({ orderId }, { uniqueKey, onDuplicate: 'drop' }));
    return { status: 202, body: { duplicate } };
  }
  if (method === 'DELETE') {
    const { jobIds } = await client.bulk.cancel({ filter: { queue: 'mail', uniqueKey } });
    return { status: 200, body: { cancelled: jobIds.length > 0 } };
  }
  const { value: job } = await client.list({ queue: 'mail', uniqueKey }).next();
  if (job === undefined) return { status: 404, body: { error: 'no invoice for this order' } };
  return { status: 200, body: { state: job.state, attempts: job.attempts.map(({ state }) => state) } };
}
