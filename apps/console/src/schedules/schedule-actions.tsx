import { scheduleFile } from '@synod/job-file/browser';
import { path } from '../api/paths.js';
import { change } from '../api/requests.js';
import { may } from '../api/session.js';
import type { Schedule } from '../api/types.js';
import { BackfillDialog, mayBackfill } from '../backfill/backfill-dialog.js';
import { Action } from '../components/action.js';
import { Dialog, DialogButton, ReasonDialog } from '../components/dialog.js';
import { JobFileButton } from '../components/job-file-button.js';
import { navigate } from '../shell/router.js';
import { RunNowDialog } from '../start/run-now-dialog.js';
import { outcomeOfChange, type ScheduleChange } from './change-outcome.js';
import { ScheduleEditor } from './schedule-editor.js';

/** `isAwaited` is true if other schedules wait for this schedule's runs. */
export function ScheduleActions({ schedule, isAwaited }: { schedule: Schedule; isAwaited: boolean }) {
  const { scheduleId, paused, revision } = schedule;
  const at = path`/v1/schedules/${scheduleId}`;
  const can = (verb: string) => may(`${verb}Schedule`, schedule.spec?.job?.queue);
  const isTimed = !schedule.spec?.timing?.onRequest;
  const remove = async () => {
    const answer = await change<ScheduleChange>('DELETE', `${at}?ifRevision=${revision}`);
    navigate('/schedules');
    return outcomeOfChange(`${scheduleId} is deleted.`, answer);
  };
  const pause = async (reason: string) =>
    outcomeOfChange(`${scheduleId} is paused.`, await change<ScheduleChange>('POST', `${at}:pause`, { reason }));
  const pauseDialog = (
    <ReasonDialog title={`Pause ${scheduleId}`} confirm="Pause it" run={pause}>
      Times that pass while it is paused are not made up for.
    </ReasonDialog>
  );
  const deleteDialog = (
    <Dialog title={`Delete ${scheduleId}`} confirm="Delete it" isDangerous run={remove}>
      <p>Its definition and ledger are gone for good. Its jobs go on.</p>
    </Dialog>
  );
  return (
    <>
      {can('trigger') && (
        <DialogButton class="primary" dialog={<RunNowDialog schedule={schedule} />}>
          Run now
        </DialogButton>
      )}
      {paused && can('resume') && <Action run={() => change('POST', `${at}:resume`, {})}>Resume</Action>}
      {isTimed && !paused && can('pause') && <DialogButton dialog={pauseDialog}>Pause</DialogButton>}
      {mayBackfill(schedule) && <DialogButton dialog={<BackfillDialog schedule={schedule} />}>Backfill</DialogButton>}
      {can('set') && <DialogButton dialog={<ScheduleEditor schedule={schedule} />}>Edit</DialogButton>}
      <JobFileButton name={scheduleId} write={() => scheduleFile(schedule)} />
      {can('delete') && !isAwaited && (
        <DialogButton class="bad" dialog={deleteDialog}>
          Delete
        </DialogButton>
      )}
    </>
  );
}
