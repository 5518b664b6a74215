import { may } from '../api/session.js';
import { DialogButton } from '../components/dialog.js';
import { Loaded, Page } from '../components/layout.js';
import { ScheduleEditor } from './schedule-editor.js';
import { ScheduleTable } from './schedule-table.js';
import { Timelines } from './timelines.js';
import { useSchedules } from './use-schedules.js';

export function SchedulesPage() {
  const live = useSchedules();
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
            <ScheduleTable schedules={all} />
            {all.length > 0 && <Timelines />}
          </>
        )}
      </Loaded>
    </Page>
  );
}
