import type { Cluster } from '../api/types.js';
import { Card, Facts } from '../components/layout.js';
import { number, size } from '../text/format.js';

/** The unfinished jobs against their limits. */
export function Backlog({ backlog }: Pick<Cluster, 'backlog'>) {
  if (!backlog) return null;
  const { jobs, maxJobs, usedBytes, budgetBytes, limitedBy, warnings } = backlog;
  return (
    <Card title="Backlog">
      {warnings.map((warning) => (
        <p key={warning} class="note warn">
          {warning}
        </p>
      ))}
      <Facts
        of={{
          'Unfinished jobs': `${number(jobs)} of ${number(maxJobs)}`,
          'Their memory': budgetBytes ? `${size(usedBytes)} of ${size(budgetBytes)}` : size(usedBytes),
          ...(limitedBy && { 'Limited by': limitedBy }),
        }}
      />
    </Card>
  );
}
