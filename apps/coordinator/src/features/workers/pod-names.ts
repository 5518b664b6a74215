import { createHash } from 'node:crypto';

/**
 * Returns the start of the names of a cluster's pods, which a fencing token completes. A restored cluster keeps the
 * prefix, so that it looks after the pods that were running. No other worker may have such an id.
 */
export function podNamePrefix(firstClusterId: string): string {
  return `synod-${createHash('sha256').update(firstClusterId).digest('hex').slice(0, 8)}-`;
}
