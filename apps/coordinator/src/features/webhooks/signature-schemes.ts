import { standardKeyBytes } from '@synod/contracts';
import type { WebhookVerification } from '@synod/jobs';
import type { WebhookRequest } from '../../api/http/webhook-route.js';

export type Header = WebhookRequest['header'];

/** What a request's headers say about its HMAC-SHA256. */
export interface SignatureClaim {
  /** The request is authentic if one of these is right. A sender has several while it rotates its key. */
  readonly signatures: readonly string[];
  readonly encoding: 'hex' | 'base64';
  /** The text that is signed before the body. */
  readonly prefix: string;
  /** When the request was signed, in Unix seconds. Undefined if this kind of signature covers no time. */
  readonly timestamp?: string;
}

interface SignatureScheme {
  readonly claimOf: (header: Header) => SignatureClaim;
  /** Returns what a key signs with, or undefined if the key doesn't have the scheme's form. */
  readonly secretOf: (key: string) => string | Buffer | undefined;
}

/** The most signatures that are read from one header. */
const MAX_SIGNATURES = 16;

export const SIGNATURE_SCHEMES: Readonly<Record<Exclude<WebhookVerification, 'token'>, SignatureScheme>> = {
  github: { claimOf: githubClaim, secretOf: (key) => key },
  standard: { claimOf: standardClaim, secretOf: standardKeyBytes },
  // Stripe's keys look like those of Standard Webhooks, but their text is the secret, and is not decoded.
  stripe: { claimOf: stripeClaim, secretOf: (key) => key },
};

/** Returns the names of the headers of Standard Webhooks. Svix sends the same values under names of its own. */
export function standardHeaderNames(header: Header) {
  const prefix = header('webhook-signature') === '' ? 'svix' : 'webhook';
  return { id: `${prefix}-id`, timestamp: `${prefix}-timestamp`, signature: `${prefix}-signature` };
}

function githubClaim(header: Header): SignatureClaim {
  const signatures = valuesAfter('sha256=', [header('x-hub-signature-256').toLowerCase()]);
  return { signatures, encoding: 'hex', prefix: '' };
}

function standardClaim(header: Header): SignatureClaim {
  const names = standardHeaderNames(header);
  const id = header(names.id);
  const timestamp = header(names.timestamp);
  const signatures = id === '' ? [] : valuesAfter('v1,', header(names.signature).split(' ', MAX_SIGNATURES));
  return { signatures, encoding: 'base64', prefix: `${id}.${timestamp}.`, timestamp };
}

/** Reads `t=SECONDS,v1=HEX,v1=HEX`. Stripe adds a `v0` to events in test mode, which must be ignored. */
function stripeClaim(header: Header): SignatureClaim {
  const items = header('stripe-signature').split(',', MAX_SIGNATURES + 1);
  const [timestamp = ''] = valuesAfter('t=', items);
  return { signatures: valuesAfter('v1=', items), encoding: 'hex', prefix: `${timestamp}.`, timestamp };
}

function valuesAfter(label: string, items: readonly string[]): string[] {
  return items.filter((item) => item.startsWith(label)).map((item) => item.slice(label.length));
}
