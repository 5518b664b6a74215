import { useState } from 'preact/hooks';
import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { may } from '../api/session.js';
import type { Schedule } from '../api/types.js';
import { DialogButton } from '../components/dialog.js';
import { Field } from '../components/fields.js';
import { Card, Loaded, Page } from '../components/layout.js';
import { Ago, Badge, LinkTo } from '../components/marks.js';
import { Table, type Column } from '../components/table.js';
import { taskOf } from '../text/jobs.js';
import { counted } from '../text/format.js';
import { ScheduleEditor } from './schedule-editor.js';
import { statusOf, timingOf } from './schedule-text.js';
import { Timelines } from './timelines.js';
import { useSchedules } from './use-schedules.js';

const COLUMNS: readonly Column<Schedule>[] = [
  { title: 'Schedule', variant: 'lead', cell: ({ scheduleId }) => <LinkTo section="schedules" id={scheduleId} /> },
  { title: 'State', variant: 'bare', cell: (it) => <Badge word={statusOf(it)} /> },
  { title: 'When', variant: 'bare', cell: ({ spec }) => <code>{timingOf(spec)}</code> },
  {
    title: 'Last result',
    cell: ({ lastResult: last }) =>
      last && (
        <a href={withBase(path`/jobs/${last.jobId}`)}>
          <Badge word={last.state} />
        </a>
      ),
  },
  { title: 'Last success', cell: ({ lastSuccessMs }) => lastSuccessMs && <Ago timeMs={lastSuccessMs} /> },
  { title: 'Next', cell: ({ nextNominalMs }) => nextNominalMs && <Ago timeMs={nextNominalMs} /> },
];

export function SchedulesPage() {
  const live = useSchedules();
  const [text, setText] = useState('');
  const found = (live.data ?? []).filter((it) =>
    `${it.scheduleId} ${taskOf(it.spec?.job)}`.toLowerCase().includes(text.toLowerCase()),
  );
  const find = <Field label="Find a schedule" type="search" placeholder="Name or command" value={text} set={setText} />;
  return (
    <Page
      title="Schedules"
      actions={
        may('setSchedule') && (
          <DialogButton class="primary" dialog={<ScheduleEditor />}>
            New schedule
          </DialogButton>
        )
      }
    >
      <Loaded from={live}>
        {(all) => (
          <>
            <Card title={counted(found.length, 'schedule')} actions={find}>
              <Table
                label="Schedules"
                rows={found}
                columns={COLUMNS}
                keyOf={(it) => it.scheduleId}
                empty={
                  all.length > 0
                    ? 'No schedule matches.'
                    : 'No schedules yet. Make one here, or bring yours with: synod import crontab'
                }
              />
            </Card>
            {all.length > 0 && <Timelines />}
          </>
        )}
      </Loaded>
    </Page>
  );
}
