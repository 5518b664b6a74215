import type { NotificationList } from '../api/types.js';
import { useLive } from '../live/use-live.js';
import { Card, Loaded } from '../components/layout.js';
import { Ago } from '../components/marks.js';
import { Table, type Column } from '../components/table.js';
import { counted, spaced } from '../text/format.js';

const COLUMNS: readonly Column<NotificationList['notifications'][number]>[] = [
  { title: 'Name', variant: 'lead', cell: ({ name }) => <strong>{name}</strong> },
  { title: 'To', cell: ({ spec }) => spec?.to.join(', ') },
  {
    title: 'Open incidents',
    cell: ({ incidents }) =>
      incidents.length === 0
        ? 'none'
        : incidents.map((it) => (
            <p key={it.incidentKey}>
              {it.subject}: {spaced(it.trouble)}, <Ago timeMs={it.sinceMs} />
            </p>
          )),
  },
  {
    title: 'Not sent',
    cell: ({ unsent }) => unsent.length > 0 && `${counted(unsent.length, 'message')}. ${unsent[0]?.error}`,
  },
];

export function Notifications() {
  const live = useLive<NotificationList>('/v1/notifications', [], { idleMs: 10_000 });
  return (
    <Card title="Notifications">
      <Loaded from={live}>
        {({ notifications }) => (
          <Table
            label="Notifications"
            rows={notifications}
            columns={COLUMNS}
            keyOf={({ name }) => name}
            empty="Nobody is notified when something fails. Notifications are set in job files."
          />
        )}
      </Loaded>
    </Card>
  );
}
