import type { Cluster } from '../api/types.js';
import { Card, Facts } from '../components/layout.js';
import { Badge } from '../components/marks.js';
import { exactly } from '../text/durations.js';
import { number, size } from '../text/format.js';

/** The use of the store for large values against its budget. A cluster may have no such store. */
export function ValueStore({ valueStore }: Pick<Cluster, 'valueStore'>) {
  if (!valueStore) return null;
  const { location, available, values, usedBytes, unusedBytes, budgetBytes, keepForMs, warnings } = valueStore;
  return (
    <Card title="Value store" actions={!available && <Badge word="unreachable" />}>
      {warnings.map((warning) => (
        <p key={warning} class="note warn">
          {warning}
        </p>
      ))}
      <Facts
        of={{
          Location: location,
          Values: number(values),
          Used: `${size(usedBytes)} of ${size(budgetBytes)}`,
          'No longer needed': `${size(unusedBytes)}, kept for ${exactly(Number(keepForMs))}`,
        }}
      />
    </Card>
  );
}
