import type { ComponentChildren as Children } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { path } from '../api/paths.js';
import { randomKey } from '../api/random-key.js';
import { change } from '../api/requests.js';
import { may } from '../api/session.js';
import type { Backfilled, Schedule } from '../api/types.js';
import { Dialog } from '../components/dialog.js';
import { Checkbox, Field, Select, useDebounced, useFields } from '../components/fields.js';
import { Loaded } from '../components/layout.js';
import { useDryRun } from '../live/use-dry-run.js';
import { OVERLAPS, zoneOf } from '../schedules/schedule-text.js';
import { ParameterFields, useParameters } from '../start/parameter-fields.js';
import { counted, number } from '../text/format.js';
import { usePeriod, type Period } from './period-fields.js';
import { Plan, runsIn } from './plan.js';

/** Whether the schedule has times, and the user may run them again. */
export function mayBackfill({ spec }: Schedule): boolean {
  return !spec?.timing?.onRequest && may('backfillSchedule', spec?.job?.queue);
}

interface Props {
  readonly schedule: Schedule;
  /** Without a period, the dialog asks for one. */
  readonly period?: Period;
  /** Whether "Only missing" and "Downstream" are ticked at first, which together run just what needs a repair. */
  readonly isRepair?: boolean;
  /** An explanation above the fields. */
  readonly children?: Children;
}

/** Asks for the options of a backfill. It can be confirmed only while it shows the plan for exactly those options. */
export function BackfillDialog({ schedule: { scheduleId, spec }, period: given, isRepair = false, children }: Props) {
  const at = path`/v1/schedules/${scheduleId}:backfill`;
  const { period, fields } = usePeriod(given, zoneOf(spec));
  const parameters = useParameters(spec?.params);
  const [missing, setMissing] = useState(isRepair);
  const [downstream, setDownstream] = useState(isRepair);
  const [{ overlap, maxRunning }, bind] = useFields({ overlap: 'bufferAll', maxRunning: '' });
  const request = period && {
    ...period,
    overlap,
    ...(missing && { missing }),
    ...(downstream && { downstream }),
    ...(maxRunning !== '' && { maxRunning: Number(maxRunning) }),
    params: parameters.values,
  };
  const isSettled = JSON.stringify(useDebounced(request)) === JSON.stringify(request);
  const dryRun = useDryRun<Backfilled>(at, isSettled ? request : undefined);
  const count = dryRun.data === undefined ? 0 : runsIn(dryRun.data);
  // With the key, a second click after a lost answer fires only the rest of the backfill.
  const key = useMemo(randomKey, [JSON.stringify(request)]);
  const headers = { 'idempotency-key': key };
  const run = async () => describeResult(await change<Backfilled>('POST', at, request, headers));
  return (
    <Dialog
      title={`Backfill ${scheduleId}`}
      confirm={count > 0 ? `Start ${counted(count, 'run')}` : undefined}
      run={run}
    >
      {children}
      {fields}
      <div class="fields">
        <Checkbox
          label="Only missing"
          hint="Only the times that have failed or have no run."
          checked={missing}
          set={setMissing}
        />
        <Checkbox
          label="Downstream"
          hint="Also all that is outdated by these days."
          checked={downstream}
          set={setDownstream}
        />
      </div>
      <div class="fields">
        <Select label="If one still runs" options={OVERLAPS} {...bind('overlap')} />
        <Field label="Runs at once" type="number" placeholder="1" {...bind('maxRunning')} />
      </div>
      <ParameterFields form={parameters} />
      <div class="stack preview" role="status">
        {request && <Loaded from={dryRun}>{(it) => <Plan dryRun={it} downstream={downstream} />}</Loaded>}
      </div>
    </Dialog>
  );
}

function describeResult({ fired, skipped, warnings }: Backfilled): string {
  return [`${number(fired)} fired, ${number(skipped)} skipped.`, ...warnings].join(' ');
}
