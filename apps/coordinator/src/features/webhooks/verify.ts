import { createHash, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { WebhookVerification } from '@synod/jobs';
import { SIGNATURE_SCHEMES } from './signature-schemes.js';
import type { Header, SignatureClaim } from './signature-schemes.js';

/** The keys with which requests to a webhook are accepted at the moment. */
export interface ValidKeys {
  readonly verify: WebhookVerification;
  readonly key: string;
  readonly previousKey?: string | undefined;
}

/** Verifies one request, whose body it is given piece by piece. */
export interface Verifier {
  update(chunk: Buffer): void;
  /** Whether the request proves that its sender has a key. Call it once, after the last `update`. */
  finish(): boolean;
}

/** How far a signed timestamp may be from this host's clock, as in the libraries of Standard Webhooks and Stripe. */
export const TIMESTAMP_TOLERANCE_MS = 5 * 60_000;

const VERIFICATIONS: readonly WebhookVerification[] = ['token', 'github', 'standard', 'stripe'];

/** A key that nobody knows. */
const DECOY_KEY = randomBytes(24).toString('base64');

/**
 * Starts to verify a request. `keys` is undefined if there is no such webhook.
 *
 * Every request goes through all checks, with a decoy in place of each key that doesn't apply. The time of the answer
 * then tells nothing about which webhooks exist or how they verify.
 */
export function createVerifier(header: Header, keys: ValidKeys | undefined): Verifier {
  const checks = VERIFICATIONS.flatMap((verify) => {
    const own = keys?.verify === verify ? keys : undefined;
    return [own?.key, own?.previousKey].map((key) => ({
      verifier: verifierOfKey(header, verify, key ?? DECOY_KEY),
      isDecoy: key === undefined,
    }));
  });
  return {
    update(chunk) {
      for (const { verifier } of checks) verifier.update(chunk);
    },
    finish: () => checks.map(({ verifier, isDecoy }) => verifier.finish() && !isDecoy).includes(true),
  };
}

/** Verifies a request whose whole body is at hand. */
export function isAuthentic(request: { header: Header; body: Buffer }, keys: ValidKeys | undefined): boolean {
  const verifier = createVerifier(request.header, keys);
  verifier.update(request.body);
  return verifier.finish();
}

/** Whether the time in a request's signature is recent. True if this kind of verification has no time. */
export function isTimely(header: Header, verify: WebhookVerification, nowMs: number): boolean {
  const seconds = verify === 'token' ? undefined : SIGNATURE_SCHEMES[verify].claimOf(header).timestamp;
  if (seconds === undefined) return true;
  return /^\d{1,15}$/.test(seconds) && Math.abs(Number(seconds) * 1_000 - nowMs) <= TIMESTAMP_TOLERANCE_MS;
}

function verifierOfKey(header: Header, verify: WebhookVerification, key: string): Verifier {
  if (verify === 'token') return decided(hasToken(header, key));
  const { claimOf, secretOf } = SIGNATURE_SCHEMES[verify];
  return signatureVerifier(claimOf(header), secretOf(key));
}

function hasToken(header: Header, key: string): boolean {
  const bearer = /^Bearer +(.*)$/i.exec(header('authorization'))?.[1] ?? '';
  return includesSecret([bearer, header('x-gitlab-token')], key);
}

function signatureVerifier(claim: SignatureClaim, secret: string | Buffer | undefined): Verifier {
  if (claim.signatures.length === 0 || secret === undefined) return decided(false);
  // Node decodes headers as Latin-1, so that encoding gives back the bytes that were signed.
  const hmac = createHmac('sha256', secret).update(claim.prefix, 'latin1');
  return {
    update: (chunk) => void hmac.update(chunk),
    finish: () => includesSecret(claim.signatures, hmac.digest(claim.encoding)),
  };
}

/** A verifier whose result doesn't depend on the body. */
function decided(result: boolean): Verifier {
  return { update: () => undefined, finish: () => result };
}

/** Compares in constant time. Hashing both sides first also hides the secret's length. */
function includesSecret(candidates: readonly string[], secret: string): boolean {
  const expected = sha256(secret);
  return candidates.map((candidate) => timingSafeEqual(sha256(candidate), expected)).includes(true);
}

function sha256(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
