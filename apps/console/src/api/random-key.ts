/**
 * Returns an idempotency key that the cluster recognizes as generated, so that it takes no room from users' keys.
 * `crypto.randomUUID` is missing on pages that are served without TLS.
 */
export function randomKey(): string {
  const digit = () => (crypto.getRandomValues(new Uint8Array(1))[0] ?? 0) % 16;
  return `synod-auto-${'00000000-0000-0000-0000-000000000000'.replaceAll('0', () => digit().toString(16))}`;
}
