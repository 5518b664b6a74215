import { randomBytes } from 'node:crypto';
import type { WebhookSpec, WebhookVerification } from '@synod/jobs';
import { SECRET_MASK } from '@synod/jobs';
import {
  ENUM_NAMES,
  WEBHOOK_KEY_GRACE_MAX_MS,
  WEBHOOK_KEY_MAX_CHARACTERS,
  WEBHOOK_KEY_MIN_CHARACTERS,
} from '@synod/wire';
import type { WireWebhookSpec } from '@synod/wire';
import { enumCodec } from '../enums.js';
import { enumValue } from '../validation/reader.js';
import { IS_MASK } from '../secrets/secrets.js';
import type { Violations } from '../validation/violations.js';

const PREFIX = 'spec.webhook';
const readVerification = enumValue(enumCodec(ENUM_NAMES.WebhookVerification), undefined);
const readSkipAnswer = enumValue(enumCodec(ENUM_NAMES.WebhookSkipAnswer), undefined);

/** Matches text that survives as the value of an HTTP header: printable ASCII, without spaces at its ends. */
const HEADER_TEXT = /^[!-~](?:[ -~]*[!-~])?$/;
const STANDARD_KEY = /^(?:whsec_)?([A-Za-z0-9+/]{16,}={0,2})$/;

/**
 * Validates a schedule's webhook. An empty key is valid here, and the coordinator fills it in. Violations never quote
 * the key.
 */
export function readWebhook(
  wire: WireWebhookSpec | null | undefined,
  violations: Violations,
): { readonly webhook?: WebhookSpec } {
  if (!wire) return {};
  const verify = readVerification(wire.verify, violations, PREFIX, 'verify');
  if (verify === undefined) {
    violations.add(
      PREFIX,
      'verify',
      'is missing: say how senders are verified, with token, github, standard or stripe',
    );
    return {};
  }
  const problem = wire.key === '' ? undefined : keyProblem(wire.key, verify);
  if (problem !== undefined) violations.add(PREFIX, 'key', problem);
  const rule = { min: 0, max: WEBHOOK_KEY_GRACE_MAX_MS, unit: 'ms' };
  const keyGraceMs = violations.integer(PREFIX, 'key_grace_ms', Number(wire.keyGraceMs), rule);
  const onSkip = readSkipAnswer(wire.onSkip, violations, PREFIX, 'on_skip');
  return { webhook: { verify, key: wire.key, ...(keyGraceMs === 0 ? {} : { keyGraceMs }), ...(onSkip && { onSkip }) } };
}

/** Generates a key. It has the form that Standard Webhooks requires, which suits the other verifications too. */
export function newWebhookKey(): string {
  return `whsec_${randomBytes(24).toString('base64')}`;
}

/** Returns the bytes with which a key of Standard Webhooks signs, or undefined if the key doesn't have that form. */
export function standardKeyBytes(key: string): Buffer | undefined {
  const base64 = STANDARD_KEY.exec(key)?.[1];
  return base64 === undefined ? undefined : Buffer.from(base64, 'base64');
}

function keyProblem(key: string, verify: WebhookVerification): string | undefined {
  if (key === SECRET_MASK) return IS_MASK;
  if (key.length < WEBHOOK_KEY_MIN_CHARACTERS || key.length > WEBHOOK_KEY_MAX_CHARACTERS) {
    const range = `${WEBHOOK_KEY_MIN_CHARACTERS} to ${WEBHOOK_KEY_MAX_CHARACTERS}`;
    return `must have ${range} characters: leave it out, and the cluster generates one`;
  }
  if (!HEADER_TEXT.test(key)) return 'must be printable ASCII, without spaces at its ends';
  if (verify === 'standard' && standardKeyBytes(key) === undefined) {
    return 'must be whsec_ followed by base64, as the sender of Standard Webhooks shows it';
  }
  if (verify === 'stripe' && !key.startsWith('whsec_')) {
    return "must be the endpoint's signing secret, which starts with whsec_, and not an API key";
  }
  return undefined;
}
