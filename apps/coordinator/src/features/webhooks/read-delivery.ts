import { createHash } from 'node:crypto';
import type { DeliverWebhook, WebhookVerification } from '@synod/jobs';
import { invalid } from '../../api/http/problems.js';
import { standardHeaderNames } from './signature-schemes.js';
import type { Header } from './signature-schemes.js';

const MAX_HEADER_CHARACTERS = 256;
/** Matches the id or the type of a Stripe event. A job gets both as environment variables. */
const STRIPE_NAME = /^[!-~]{1,256}$/;
/** Finds the id in the start of a Stripe event, whose first field it is. */
const LEADING_ID = /^\s*\{\s*"id"\s*:\s*"(\w{1,256})"/;

/** The sender's id for a delivery, and the kind of its event. Each is empty if the request has none. */
export interface DeliveryNames {
  readonly deliveryId: string;
  readonly event: string;
}

/** Reads the names of a verified request. `body` may be only the start of a body that is too large. */
export function namesOf(header: Header, body: Buffer, verify: WebhookVerification): DeliveryNames {
  if (verify === 'stripe') return stripeNames(body.toString());
  return { deliveryId: header(idHeaderOf(header, verify)), event: header(eventHeaderOf(header)) };
}

/** Whether the delivery only tests that the webhook can be reached. */
export function isPing({ event }: DeliveryNames, verify: WebhookVerification): boolean {
  if (verify === 'stripe') return event === 'v2.core.event_destination.ping';
  return verify === 'github' && event === 'ping';
}

export function isFromGitlab(header: Header): boolean {
  return header('x-gitlab-event') !== '';
}

/** Extracts what the job gets from a verified request, and the fingerprints by which a repeat is recognized. */
export function readDelivery(
  { header, body }: { readonly header: Header; readonly body: Buffer },
  { deliveryId, event }: DeliveryNames,
  verify: WebhookVerification,
): Pick<DeliverWebhook, 'delivery' | 'fingerprints'> {
  const passedOn = verify === 'stripe' ? [] : [idHeaderOf(header, verify), eventHeaderOf(header)];
  for (const name of [...passedOn, 'content-type']) checkLength(header, name);
  const fingerprints = deliveryId === '' ? [] : [fingerprint('id', deliveryId)];
  // GitHub's signature doesn't cover the id, so anyone who has seen a delivery could repeat it under another id.
  const needsBodyFingerprint = verify === 'github' || (verify === 'stripe' && deliveryId === '');
  if (needsBodyFingerprint) fingerprints.push(fingerprint('body', body));
  const contentType = header('content-type');
  return { delivery: { body: body.toString('base64'), deliveryId, event, contentType }, fingerprints };
}

function idHeaderOf(header: Header, verify: Exclude<WebhookVerification, 'stripe'>): string {
  if (verify === 'standard') return standardHeaderNames(header).id;
  return verify === 'github' ? 'x-github-delivery' : 'idempotency-key';
}

function eventHeaderOf(header: Header): string {
  return header('x-github-event') === '' ? 'x-gitlab-event' : 'x-github-event';
}

/** Stripe names an event only in the body. When it sends the event again, other fields of the body may differ. */
function stripeNames(body: string): DeliveryNames {
  const nameOf = (value: unknown): string => (typeof value === 'string' && STRIPE_NAME.test(value) ? value : '');
  try {
    const { id, type } = JSON.parse(body) as { readonly id?: unknown; readonly type?: unknown };
    return { deliveryId: nameOf(id), event: nameOf(type) };
  } catch {
    return { deliveryId: LEADING_ID.exec(body)?.[1] ?? '', event: '' };
  }
}

function checkLength(header: Header, name: string): void {
  if (header(name).length <= MAX_HEADER_CHARACTERS) return;
  throw invalid([
    { field: name, description: `is too long: this header may have ${MAX_HEADER_CHARACTERS} characters` },
  ]);
}

/** Returns 128 bits of a hash, which is enough to rule out collisions. */
function fingerprint(kind: 'id' | 'body', content: string | Buffer): string {
  return createHash('sha256').update(`${kind}:`).update(content).digest().toString('base64url', 0, 16);
}
