import { withQuery } from '../api/paths.js';
import { may } from '../api/session.js';
import { DialogButton } from '../components/dialog.js';
import { Choice } from '../components/fields.js';
import { Loaded, Page } from '../components/layout.js';
import { ScheduleGraph } from '../schedule-graph/schedule-graph.js';
import { navigate, parameter } from '../shell/router.js';
import { ScheduleEditor } from './schedule-editor.js';
import { ScheduleTable } from './schedule-table.js';
import { Timelines } from './timelines.js';
import { useSchedules } from './use-schedules.js';

const VIEWS = { '': 'List', graph: 'Graph' };

export function SchedulesPage() {
  const queue = parameter('queue');
  const live = useSchedules({}, queue);
  const view = parameter('view') === 'graph' ? 'graph' : '';
  const actions = (
    <>
      <Choice
        label="View"
        options={VIEWS}
        value={view}
        set={(to) => navigate(withQuery('/schedules', { view: to, queue }))}
      />
      {may('setSchedule') && (
        <DialogButton class="primary" dialog={<ScheduleEditor />}>
          New schedule
        </DialogButton>
      )}
    </>
  );
  return (
    <Page title={queue ? `Schedules of the queue ${queue}` : 'Schedules'} actions={actions}>
      <Loaded from={live}>
        {(all) =>
          view === 'graph' ? (
            <ScheduleGraph schedules={all} />
          ) : (
            <>
              <ScheduleTable schedules={all} />
              {all.length > 0 && !queue && <Timelines />}
            </>
          )
        }
      </Loaded>
    </Page>
  );
}
