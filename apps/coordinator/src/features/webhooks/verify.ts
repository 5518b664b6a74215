import { createHash, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { standardKeyBytes } from '@synod/contracts';
import type { WebhookVerification } from '@synod/jobs';
import type { WebhookRequest } from '../../api/http/webhook-route.js';

type SignedRequest = Pick<WebhookRequest, 'header' | 'body'>;

/** The keys with which requests to a webhook are accepted at the moment. */
export interface ValidKeys {
  readonly verify: WebhookVerification;
  readonly key: string;
  readonly previousKey?: string | undefined;
}

/** How far the timestamp of a Standard Webhooks delivery may be from this host's clock, as in its libraries. */
export const TIMESTAMP_TOLERANCE_MS = 5 * 60_000;

const CHECKS: Readonly<Record<WebhookVerification, (request: SignedRequest, key: string) => boolean>> = {
  token: hasToken,
  github: hasGithubSignature,
  standard: hasStandardSignature,
};

/** A key that nobody knows. */
const DECOY_KEY = randomBytes(24).toString('base64');

/**
 * Whether the request proves that its sender has one of the keys. `keys` is undefined if there is no such webhook.
 *
 * Every request goes through all checks, with a decoy in place of each key that doesn't apply. The time of the answer
 * then tells nothing about which webhooks exist or how they verify.
 */
export function isAuthentic(request: SignedRequest, keys: ValidKeys | undefined): boolean {
  const results = Object.entries(CHECKS).flatMap(([verify, check]) => {
    const own = keys?.verify === verify ? keys : undefined;
    return [own?.key, own?.previousKey].map((key) => check(request, key ?? DECOY_KEY) && key !== undefined);
  });
  return results.includes(true);
}

/** Whether the timestamp of a Standard Webhooks delivery is recent. */
export function isTimely({ header }: SignedRequest, nowMs: number): boolean {
  const seconds = header('webhook-timestamp');
  return /^\d{1,15}$/.test(seconds) && Math.abs(Number(seconds) * 1_000 - nowMs) <= TIMESTAMP_TOLERANCE_MS;
}

function hasToken({ header }: SignedRequest, key: string): boolean {
  const bearer = /^Bearer +(.*)$/i.exec(header('authorization'))?.[1] ?? '';
  return includesSecret([bearer, header('x-gitlab-token')], key);
}

function hasGithubSignature({ header, body }: SignedRequest, key: string): boolean {
  const signature = header('x-hub-signature-256');
  if (signature === '') return false;
  return includesSecret([signature.toLowerCase()], `sha256=${createHmac('sha256', key).update(body).digest('hex')}`);
}

/** The most signatures that are read from one header. A sender has two while it rotates its key. */
const MAX_SIGNATURES = 16;

function hasStandardSignature({ header, body }: SignedRequest, key: string): boolean {
  const id = header('webhook-id');
  const secret = standardKeyBytes(key);
  if (id === '' || secret === undefined) return false;
  // Node decodes headers as Latin-1, so that encoding gives back the bytes that were signed.
  const hmac = createHmac('sha256', secret)
    .update(`${id}.${header('webhook-timestamp')}.`, 'latin1')
    .update(body);
  return includesSecret(header('webhook-signature').split(' ', MAX_SIGNATURES), `v1,${hmac.digest('base64')}`);
}

/** Compares in constant time. Hashing both sides first also hides the secret's length. */
function includesSecret(candidates: readonly string[], secret: string): boolean {
  const expected = sha256(secret);
  return candidates.map((candidate) => timingSafeEqual(sha256(candidate), expected)).includes(true);
}

function sha256(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
