import { WEBHOOK_BODY_MAX_BYTES } from '@synod/wire';
import type { WebhookRequest } from '../../api/http/webhook-route.js';
import type { Verifier } from './verify.js';

/** The most that is read of a body that is too large, only to verify it. GitHub sends up to 25 MB. */
export const VERIFIED_BODY_MAX_BYTES = 32 * 1024 * 1024;

export interface ReadBody {
  /** The whole body, or only its start if it is too large. */
  readonly bytes: Buffer;
  readonly sizeBytes: number;
  /** Set if the body is too large. It has been given all of the body that was read. */
  readonly overflow?: Verifier | undefined;
}

/** Reads a request's body. One that is too large to keep goes through a verifier instead, in constant memory. */
export async function readBody({ header, body }: WebhookRequest, createVerifier: () => Verifier): Promise<ReadBody> {
  const declaredBytes = Number(header('content-length'));
  if (declaredBytes > VERIFIED_BODY_MAX_BYTES) {
    // A token can be verified without the body.
    const sizeBytes = Math.min(declaredBytes, Number.MAX_SAFE_INTEGER);
    return { bytes: Buffer.alloc(0), sizeBytes, overflow: createVerifier() };
  }
  const kept: Buffer[] = [];
  let sizeBytes = 0;
  let overflow: Verifier | undefined;
  for await (const chunk of body) {
    sizeBytes += chunk.length;
    if (overflow === undefined) kept.push(chunk);
    else overflow.update(chunk);
    if (overflow === undefined && sizeBytes > WEBHOOK_BODY_MAX_BYTES) {
      overflow = createVerifier();
      for (const earlier of kept) overflow.update(earlier);
    }
    if (sizeBytes > VERIFIED_BODY_MAX_BYTES) break;
  }
  return { bytes: Buffer.concat(kept), sizeBytes, overflow };
}
