import type { Metrics } from '@synod/base';
import type { WebhookReceiver } from '../../api/http/webhook-route.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import { DeliveryRates } from './delivery-rates.js';
import { awaitCurrentKeys, receiveDelivery } from './receive-delivery.js';
import { DEFAULT_WEBHOOK_RATE } from './webhook-options.js';

/** Incoming webhooks. They have no RPC: the HTTP servers pass their requests to the receiver that this exports. */
export function webhooksFeature(kernel: Kernel, ratePerSecond = DEFAULT_WEBHOOK_RATE) {
  const { view, reads, propose, clock } = kernel;
  const modules = { view, reads, propose, clock, rates: new DeliveryRates(ratePerSecond, clock) };
  let deliveries: ReturnType<Metrics['counter']> | undefined;
  const receiver: WebhookReceiver = {
    ready: () => awaitCurrentKeys(modules),
    receive: (request) => receiveDelivery(modules, request),
    count: (outcome) => deliveries?.add(1, { outcome }),
  };
  return {
    rpcs: {},
    metrics: (registry) => {
      deliveries = registry.counter(
        'synod_webhook_deliveries_total',
        'Requests to webhooks, by outcome: accepted, repeated, ping, or the code of the refusal',
        ['outcome'],
      );
    },
    exports: receiver,
  } satisfies Feature;
}
