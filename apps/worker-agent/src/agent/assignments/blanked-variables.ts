import type { WithheldVariables } from '../../shared/execution/inherited-environment.js';
import type { StartOrder } from '../../shared/protocol/guard-protocol.js';

/**
 * Adapts an order to a guard without the feature `keepEnv`, which a new agent takes over with `--on-stop keep`. Such a
 * guard passes its whole environment on, so the order overrides each withheld variable with an empty value.
 */
export function withBlankedVariables(order: StartOrder, withheld: WithheldVariables): StartOrder {
  const isOtherUser = process.getuid?.() === 0 && !['', 'root', '0'].includes(order.user);
  const names = [...withheld.fromAllJobs, ...(isOtherUser ? withheld.fromOtherUsers : [])];
  // With `--allow-commands`, a guard refuses an order that sets one of the loader's variables.
  const blanks = names.filter((name) => !name.startsWith('LD_')).map((name) => [name, ''] as const);
  return { ...order, env: { ...Object.fromEntries(blanks), ...order.env } };
}
