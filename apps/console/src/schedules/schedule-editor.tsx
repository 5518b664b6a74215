import { useMemo } from 'preact/hooks';
import { path } from '../api/paths.js';
import { messageOf } from '../api/problem.js';
import { saveDefinition } from '../api/save.js';
import { caller } from '../api/session.js';
import type { Schedule } from '../api/types.js';
import { Dialog } from '../components/dialog.js';
import { Choice, Field, Select, useFields, useDebounced, type Bound } from '../components/fields.js';
import { Failure } from '../components/layout.js';
import { navigate } from '../shell/router.js';
import { outcomeOfChange, type ScheduleChange } from './change-outcome.js';
import { formOf, onDayOffOfForm, overlapOfForm, specOf, timingOfForm, type ScheduleForm } from './schedule-form.js';
import { CATCH_UPS, DAY_OFF_POLICIES, DEFAULT_KEEP_RUNS, DST_RULES, OVERLAPS } from './schedule-text.js';
import { TimesPreview } from './times-preview.js';

const KINDS: Readonly<Record<string, string>> = { exec: 'Shell command', http: 'URL', handler: 'Handler' };
const TIMINGS = { cron: 'By the clock', interval: 'At intervals', request: 'On request' };

/**
 * A dialog that edits a schedule, or creates one if `schedule` is absent. Saving fails if someone else changed the
 * schedule meanwhile.
 */
export function ScheduleEditor({ schedule }: { schedule?: Schedule }) {
  const [form, bind] = useFields({ ...formOf(schedule?.spec), name: schedule?.scheduleId ?? '' });
  const save = async () => {
    const origin = { submitter: `${caller.value?.token?.name ?? 'somebody'} in the console`, file: schedule?.file };
    const answer = await saveDefinition<ScheduleChange>(
      { kind: 'schedule', name: form.name, revision: schedule?.revision },
      { spec: specOf(form, schedule?.spec), ...origin },
    );
    navigate(path`/schedules/${form.name}`);
    return outcomeOfChange(`${form.name} is saved.`, answer);
  };
  const taskLabel = KINDS[form.kind];
  const isTimed = form.by !== 'request';
  return (
    <Dialog title={schedule ? `Edit ${schedule.scheduleId}` : 'New schedule'} confirm="Save" run={save}>
      {schedule?.file && (
        <p class="note warn">It comes from {schedule.file}. Change that too, or submitting it again may undo this.</p>
      )}
      {!schedule && (
        <div class="fields">
          <Field label="Name" required {...bind('name')} />
          <Select label="Runs a" options={KINDS} {...bind('kind')} />
        </div>
      )}
      {taskLabel && (
        <Field label={taskLabel} type={form.kind === 'exec' ? 'lines' : 'text'} required {...bind('task')} />
      )}
      <Field label="Description" type="lines" placeholder="What it is for, in any language" {...bind('description')} />
      <Choice label="When" options={TIMINGS} {...bind('by')} />
      {isTimed && <When form={form} bind={bind} workdays={schedule?.spec?.workdays} />}
      <div class="fields">
        <Field label="Queue" placeholder="default" {...bind('queue')} />
        <Field label="Timeout" placeholder="none" hint="Such as 30m." {...bind('timeout')} />
        {isTimed && (
          <Field label="Late after" placeholder="never" hint="Without a success by then." {...bind('late')} />
        )}
        <Select label="If one still runs" options={OVERLAPS} {...bind('overlap')} value={overlapOfForm(form)} />
        {isTimed && <Select label="After an outage" options={CATCH_UPS} {...bind('catchUp')} />}
        {isTimed && form.catchUp === 'window' && <Field label="Window" required {...bind('window')} />}
        <Field label="Runs to keep" placeholder={String(DEFAULT_KEEP_RUNS)} {...bind('keepRuns')} />
      </div>
      {schedule && <p class="muted">What is not shown here, such as environment and retries, stays as it is.</p>}
    </Dialog>
  );
}

function When({
  form,
  bind,
  workdays,
}: {
  form: ScheduleForm;
  bind: (name: keyof ScheduleForm) => Bound;
  workdays: string | undefined;
}) {
  const zones = useMemo(() => Intl.supportedValuesOf('timeZone'), []);
  return (
    <>
      {form.by === 'cron' ? (
        <div class="fields">
          <Field label="Cron expression" required hint="minute hour day month weekday" {...bind('expression')} />
          <Field label="Time zone" placeholder="UTC" suggestions={zones} {...bind('timeZone')} />
          <Select label="When clocks change" options={DST_RULES} {...bind('dst')} />
        </div>
      ) : (
        <div class="fields">
          <Field label="Every" required {...bind('every')} />
          <Field label="Offset" placeholder="none" {...bind('offset')} />
        </div>
      )}
      {workdays && <Select label={`On a day off in ${workdays}`} options={DAY_OFF_POLICIES} {...bind('onDayOff')} />}
      <div class="preview">{previewOf(useDebounced(form), workdays)}</div>
    </>
  );
}

function previewOf(form: ScheduleForm, workdays: string | undefined) {
  try {
    return <TimesPreview timing={timingOfForm(form)} workdays={workdays} onDayOff={onDayOffOfForm(form)} inCronZone />;
  } catch (error) {
    return <Failure text={messageOf(error)} />;
  }
}
