import { added, count, only, optional, secretMark, text, texts, word } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { since, sinceWords } from '../../../record-declarations/since.js';
import { dayTimes } from './day-times.js';

const webhookVerification = sinceWords({ stripe: 13 }, word('token', 'github', 'standard', 'stripe'));
/** How a sender proves that it has a webhook's key. */
export type WebhookVerification = ValueOf<typeof webhookVerification>;

export const webhookSpec = record({
  verify: webhookVerification,
  /** The key itself, because checking a signature needs more than the key's hash. */
  key: secretMark(text),
  /** How long a key stays valid after it was replaced. If absent, a replaced key is invalid at once. */
  keyGraceMs: optional(count),
  /** How a delivery is answered that a pause or the overlap policy skips. If absent, that depends on the sender. */
  onSkip: added(since(13, word('acknowledge', 'refuse')), 'onSkip'),
});
/** The setting that lets HTTP requests from outside trigger a schedule. Available since feature level 10. */
export type WebhookSpec = ValueOf<typeof webhookSpec>;

export const previousWebhookKey = record({ key: secretMark(text), validUntilMs: count });
/** A webhook's key that was replaced, but may still be used. */
export type PreviousWebhookKey = ValueOf<typeof previousWebhookKey>;

export const webhookDelivery = record({
  /** The request's body, as base64. */
  body: text,
  /** The sender's id for the delivery. Like `event` and `contentType`, it is empty if the request has none. */
  deliveryId: text,
  event: text,
  contentType: text,
});
/** What a job gets to know about the request that started it. */
export type WebhookDelivery = ValueOf<typeof webhookDelivery>;

export const deliverWebhookCommand = record({
  type: only('deliverWebhook'),
  scheduleId: text,
  /** The revision of the schedule against whose key the coordinator verified the request. */
  revision: count,
  /** Hashes of the delivery's id or body. A delivery repeats an earlier one if the two share a fingerprint. */
  fingerprints: texts,
  delivery: webhookDelivery,
  /** Today's date in the schedule's time zone. */
  date: text,
  /** The times of the run's day, unless they are fixed already. */
  dayTimes: added(since(14, dayTimes), 'dayTimes'),
});
/** Submits a schedule's job for a verified request to its webhook. Available since feature level 10. */
export type DeliverWebhook = ValueOf<typeof deliverWebhookCommand>;

/** The action of the audit records of accepted deliveries. */
export const DELIVERY_AUDIT_ACTION = 'delivered';
