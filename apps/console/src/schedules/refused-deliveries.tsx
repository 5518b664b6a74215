import { useState } from 'preact/hooks';
import type { RefusedDelivery, Schedule } from '../api/types.js';
import { Card } from '../components/layout.js';
import { Table, type Column } from '../components/table.js';
import { counted, number, size } from '../text/format.js';
import { timeOf } from '../text/times.js';

const ROWS_AT_FIRST = 5;

const COLUMNS: readonly Column<RefusedDelivery>[] = [
  { title: 'Received', variant: 'lead', cell: ({ atMs }) => timeOf(atMs) },
  { title: 'Answer', cell: ({ status, code }) => `${status} ${code}` },
  { title: 'Delivery', cell: ({ deliveryId }) => deliveryId && <code>{deliveryId}</code> },
  { title: 'Event', cell: ({ event }) => event },
  { title: 'Size', variant: 'number', cell: ({ sizeBytes }) => size(sizeBytes) },
];

/** The requests to a schedule's webhook that started no job. It shows nothing if there are none. */
export function RefusedDeliveries({ schedule: { webhookRefusals } }: { schedule: Schedule }) {
  const [shown, setShown] = useState(ROWS_AT_FIRST);
  if (webhookRefusals === undefined) return null;
  const { deliveries, dropped, unverified, missingCoordinators } = webhookRefusals;
  return (
    <Card title="Refused deliveries">
      <Table
        label="Refused deliveries"
        rows={deliveries.toReversed().slice(0, shown)}
        columns={COLUMNS}
        keyOf={({ refusalId }) => refusalId}
        empty="No verified delivery is listed."
      />
      {deliveries.length > shown && <button onClick={() => setShown(Infinity)}>Show all {deliveries.length}</button>}
      {Number(dropped) > 0 && <p>No longer listed: {number(dropped)} more.</p>}
      {unverified.map(({ code, count, lastAtMs }) => (
        <p key={code}>
          {counted(Number(count), 'unverified request')} got {code}. Latest: {timeOf(lastAtMs)}.
        </p>
      ))}
      {missingCoordinators.length > 0 && (
        <p class="note warn">Unverified requests to {missingCoordinators.join(', ')} are missing: no answer came.</p>
      )}
    </Card>
  );
}
