import { formatBytes } from '@synod/base';
import type { ValueStoreStatus } from '@synod/client';
import { formatDuration } from '@synod/config';
import type { UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import type { Paint } from '../../output/colours.js';
import type { CliSession } from '../../session/session.js';

/** An adoption lists the whole store. */
const ADOPTION_DEADLINE_MS = 30 * 60_000;

export function addAdoptValueStoreCommand(cluster: UsageCommand, session: CliSession): void {
  const command = cluster
    .command('adopt-value-store')
    .summary('declare that no other cluster uses the value store')
    .description(
      'Makes the store that a majority of the coordinators sees the store of this cluster. After --keep-values-for, ' +
        'the cluster removes every value from it that it does not name. Run it after a restore, once the original ' +
        'cluster is gone for good, or after replacing a store that was lost. It is refused while another cluster ' +
        'renews its sign of life in the store.',
    );
  withExamples(command, [
    ['synod cluster adopt-value-store', 'let a restored cluster remove the values that it has inherited'],
  ]);
  command.action(async () => {
    const adopted = await session.client.adoptValueStore({ deadlineMs: ADOPTION_DEADLINE_MS });
    await session.show(adopted, ({ location, objects, keepForMs }) => {
      const owns = `this cluster now owns the value store ${location}\n`;
      return `${owns}objects taken over: ${objects}; those that it does not name are removed after ${formatDuration(keepForMs)}\n`;
    });
  });
}

/** Formats the value store's use for `cluster status`. */
export function valueStoreText(status: ValueStoreStatus, paint: Paint): string {
  const { location, available, values, usedBytes, unusedBytes, budgetBytes, keepForMs } = status;
  const parts = [
    ...(available ? [] : [paint('red', 'unavailable')]),
    // A store that the coordinators have never agreed on has no budget.
    ...(budgetBytes === 0 ? [] : [`${values} stored, ${formatBytes(usedBytes)} of ${formatBytes(budgetBytes)}`]),
    ...(unusedBytes === 0 ? [] : [`${formatBytes(unusedBytes)} unused and kept for ${formatDuration(keepForMs)}`]),
  ];
  return `${parts.join(', ')}${location === '' ? '' : ` (${location})`}`;
}
