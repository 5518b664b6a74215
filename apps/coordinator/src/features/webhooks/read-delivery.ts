import { createHash } from 'node:crypto';
import type { DeliverWebhook, WebhookVerification } from '@synod/jobs';
import { invalid } from '../../api/http/problems.js';
import type { WebhookRequest } from '../../api/http/webhook-route.js';

const ID_HEADERS: Readonly<Record<WebhookVerification, string>> = {
  token: 'idempotency-key',
  github: 'x-github-delivery',
  standard: 'webhook-id',
};

const MAX_HEADER_CHARACTERS = 256;

/** Extracts what the job gets from a verified request, and the fingerprints by which a repeat is recognized. */
export function readDelivery(
  request: WebhookRequest,
  verify: WebhookVerification,
): Pick<DeliverWebhook, 'delivery' | 'fingerprints'> {
  const { body } = request;
  const deliveryId = shortHeader(request, ID_HEADERS[verify]);
  const event = shortHeader(request, 'x-github-event') || shortHeader(request, 'x-gitlab-event');
  const contentType = shortHeader(request, 'content-type');
  const fingerprints = deliveryId === '' ? [] : [fingerprint('id', deliveryId)];
  // GitHub's signature doesn't cover the id, so anyone who has seen a delivery could repeat it under another id.
  if (verify === 'github') fingerprints.push(fingerprint('body', body));
  return { delivery: { body: body.toString('base64'), deliveryId, event, contentType }, fingerprints };
}

function shortHeader({ header }: WebhookRequest, name: string): string {
  const value = header(name);
  if (value.length <= MAX_HEADER_CHARACTERS) return value;
  throw invalid([
    { field: name, description: `is too long: this header may have ${MAX_HEADER_CHARACTERS} characters` },
  ]);
}

/** Returns 128 bits of a hash, which is enough to rule out collisions. */
function fingerprint(kind: 'id' | 'body', content: string | Buffer): string {
  return createHash('sha256').update(`${kind}:`).update(content).digest().toString('base64url', 0, 16);
}
