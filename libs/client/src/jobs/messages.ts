import { TOPIC_MAX_CHARACTERS, type WireJobSpecInput } from '@synod/wire';
import type { CallOptions } from '../connection/calls.js';
import { checked, invalid } from '../convert/checks.js';
import { specToWire } from '../convert/spec.js';
import { keyOf } from '../submit/own-keys.js';
import type { JobSpec } from '../types.js';
import { isObject } from '../values/plain.js';
import { inputText } from '../values/write-json.js';

export interface SendOptions extends CallOptions {
  /**
   * Sending again with the same key returns the original result instead of adding another message. By default, each
   * call generates a new key.
   */
  readonly idempotencyKey?: string | undefined;
  /** How long the cluster remembers `idempotencyKey`, for up to 7 days. Defaults to 24 hours. */
  readonly idempotencyKeyLifetimeMs?: number | undefined;
  /** The message's data as JSON text, in place of `data`. Use it for numbers with more digits than JavaScript holds. */
  readonly dataText?: string | undefined;
}

/** @internal A checked message, without its recipient. */
export interface OutgoingMessage {
  readonly topic: string;
  readonly data: string;
  readonly idempotencyKey: string;
  readonly idempotencyKeyLifetimeMs: number;
}

/** @internal */
export type Recipient = { readonly jobId: string } | { readonly spec: WireJobSpecInput };

/** @internal */
export function isTopic(topic: unknown): boolean {
  if (typeof topic !== 'string' || topic === '') return false;
  return topic.length <= TOPIC_MAX_CHARACTERS && !/[\p{Cc}\p{Surrogate}]/u.test(topic);
}

/**
 * @internal
 * @throws SynodClientError `invalidArgument`
 */
export function outgoingMessage(topic: string, data: unknown, options: SendOptions): OutgoingMessage {
  const { idempotencyKey, idempotencyKeyLifetimeMs, dataText } = options;
  if (!isTopic(topic)) throw invalid('topic', `must have 1 to ${TOPIC_MAX_CHARACTERS} printable characters`);
  if (data !== undefined && dataText !== undefined) throw invalid('data', 'excludes `dataText`: give one of them');
  const text = data === undefined ? (dataText ?? '') : inputText(data, 'data');
  const message = { topic, data: text, ...keyOf(idempotencyKey, idempotencyKeyLifetimeMs) };
  checked('SendMessageRequest', message);
  return message;
}

/**
 * @internal
 * @throws SynodClientError `invalidArgument`
 */
export function recipientOf(to: string | JobSpec, defaultLimitKey: string | undefined): Recipient {
  if (typeof to === 'string' && to !== '') return { jobId: to };
  if (typeof to === 'string' || !isObject(to) || !to.handler || !to.uniqueKey) {
    throw invalid('to', 'must be the id of a job, or a handler job with a uniqueKey');
  }
  return { spec: specToWire(to, defaultLimitKey) };
}
