import { SECRET_MASK } from '../secrets/secrets.js';
import type { PreviousWebhookKey, WebhookSpec } from './webhook.js';

/** Returns a schedule's definition with a placeholder in place of its webhook's key. */
export function withoutWebhookKey<Spec extends { readonly webhook?: WebhookSpec }>(spec: Spec): Spec {
  return spec.webhook === undefined ? spec : { ...spec, webhook: { ...spec.webhook, key: SECRET_MASK } };
}

/**
 * Returns the old key that stays valid when a schedule's webhook changes from `before` to `after`. A shorter grace
 * period also applies to a key that was replaced earlier, but a longer one never extends that key's life.
 */
export function previousKeyAfterChange(
  before: WebhookSpec | undefined,
  after: WebhookSpec | undefined,
  previous: PreviousWebhookKey | undefined,
  nowMs: number,
): PreviousWebhookKey | undefined {
  if (after?.keyGraceMs === undefined || before?.verify !== after.verify) return undefined;
  const validUntilMs = nowMs + after.keyGraceMs;
  if (before.key !== after.key) return { key: before.key, validUntilMs };
  if (previous === undefined || previous.validUntilMs <= nowMs) return undefined;
  return { key: previous.key, validUntilMs: Math.min(previous.validUntilMs, validUntilMs) };
}
