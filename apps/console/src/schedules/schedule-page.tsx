import { path } from '../api/paths.js';
import { may } from '../api/session.js';
import type { Dependents, Schedule } from '../api/types.js';
import { Calendar } from '../calendar/calendar.js';
import { useLive } from '../live/use-live.js';
import { Description } from '../components/description.js';
import { Loaded, Page } from '../components/layout.js';
import { Badge } from '../components/marks.js';
import { TaskLine } from '../components/task-line.js';
import { RunHistory } from '../runs/run-history.js';
import { useRuns } from '../runs/use-runs.js';
import { graphLink } from '../schedule-graph/schedule-graph.js';
import { counted } from '../text/format.js';
import { timeOf } from '../text/times.js';
import { DefinitionCard } from '../workflow/definition-graph.js';
import { Ledger } from './ledger.js';
import { RefusedDeliveries } from './refused-deliveries.js';
import { ScheduleActions } from './schedule-actions.js';
import { ScheduleSummary } from './schedule-summary.js';
import { hasRun, statusOf } from './schedule-text.js';

export function SchedulePage({ scheduleId }: { scheduleId: string }) {
  const live = useLive<Schedule>(path`/v1/schedules/${scheduleId}`, ['schedules']);
  const { scheduleIds: dependents = [], hiddenSchedules = 0 } =
    useLive<Dependents>(path`/v1/schedules/${scheduleId}/dependents`, []).data ?? {};
  const awaitedBy = dependents.filter((id) => id !== scheduleId).length + hiddenSchedules;
  const isInGraph = dependents.length > 0 || Boolean(live.data?.waitsFor?.length);
  const actions = live.data && (
    <>
      {isInGraph && (
        <a class="button" href={graphLink(scheduleId)}>
          Graph
        </a>
      )}
      <ScheduleActions schedule={live.data} isAwaited={awaitedBy > 0} />
    </>
  );
  return (
    <Page
      title={scheduleId}
      crumbs={[{ label: 'Schedules', to: '/schedules' }]}
      badge={live.data && <Badge word={statusOf(live.data)} />}
      actions={actions}
    >
      {live.data && awaitedBy > 0 && may('deleteSchedule', live.data.spec?.job?.queue) && (
        <p class="muted">It is awaited by {counted(awaitedBy, 'other schedule')}, so it can’t be deleted.</p>
      )}
      <Loaded from={live}>{(it) => <Details schedule={it} isInGraph={isInGraph} />}</Loaded>
    </Page>
  );
}

function Details({ schedule, isInGraph }: { schedule: Schedule; isInGraph: boolean }) {
  const { scheduleId, spec, lateSinceMs, paused, pauseReason } = schedule;
  const newest = useRuns(scheduleId, '');
  const timing = spec?.timing?.onRequest ? undefined : spec?.timing;
  const hasCalendar = timing !== undefined || isInGraph;
  return (
    <>
      <Description text={spec?.description} />
      <Description text={spec?.job?.description} />
      {!spec?.job?.workflow?.steps.length && <TaskLine spec={spec?.job} />}
      {lateSinceMs && <p class="note bad">Late since {timeOf(lateSinceMs)}: no job has succeeded in time.</p>}
      {paused && pauseReason && <p class="note warn">Paused: {pauseReason}</p>}
      <ScheduleSummary schedule={schedule} />
      <RefusedDeliveries schedule={schedule} />
      {hasCalendar && <Calendar schedule={schedule} />}
      <RunHistory scheduleId={scheduleId} newest={newest} hasRun={hasRun(schedule)} countsOutcomes={!hasCalendar} />
      <DefinitionCard spec={spec?.job} />
      <Ledger schedule={schedule} page={newest.data} />
    </>
  );
}
