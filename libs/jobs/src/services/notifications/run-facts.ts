import type { JobsState } from '../../model/jobs-state.js';
import { RUN_ALERTS_LEVEL } from '../../model/records/feature-levels.js';
import type { Firing } from '../../model/records/jobs/job.js';
import type { EndedRun, Facts, RunFacts } from '../../model/records/cluster/notification.js';
import type { ParameterValue } from '../../model/records/workflows/parameter.js';
import type { ScheduleRules } from '../../model/records/schedules/schedule.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { formatLanes, HashLanes } from '../../record-declarations/hash-lanes.js';
import { inputsOf } from '../parameters/run-inputs.js';

// These limits affect the replicated state, so changing one needs a new feature level.
const MAX_VALUE_CHARACTERS = 100;
/** An alert takes no further parameters once their names and values are this long. */
const MAX_PARAMS_CHARACTERS = 400;
const MAX_OWN_VALUES_CHARACTERS = 60;

/**
 * Returns the facts that say what a job is for: its schedule, date and parameters. Nothing else of the job is copied,
 * so neither its secrets nor the body of a webhook reach a message this way.
 */
export function factsOfRun({ featureLevel }: JobsState, job: JobEntry): Pick<Facts, 'run'> {
  const { schedule, date, params: all = [] } = inputsOf(job) ?? {};
  if (featureLevel < RUN_ALERTS_LEVEL || (schedule === undefined && date === undefined && all.length === 0)) return {};
  const params = firstParams(all);
  const run = {
    ...(schedule && { schedule: { scheduleId: schedule.scheduleId, nominalMs: schedule.nominalMs } }),
    ...(job.firing && { origin: job.firing.origin }),
    ...(date !== undefined && { date }),
    params,
    moreParams: all.length - params.length,
  };
  return { run };
}

/** Describes a finished run of the schedule that has these rules. */
export function endedRunOf(job: JobEntry, firing: Firing, rules: ScheduleRules): EndedRun {
  const { nominalMs, origin, date, otherDay, noTime } = firing;
  const own = ownValuesOf(job, rules).map(({ name, value }) => `${name}=${value}`);
  const { a, b } = new HashLanes().begin(0).texts(own).finish();
  return {
    jobId: job.jobId,
    nominalMs,
    origin,
    ...(date !== undefined && { date }),
    isCurrent: origin !== 'backfill' && otherDay === undefined,
    ownValues: shortened(own.join(' '), MAX_OWN_VALUES_CHARACTERS),
    ownValuesHash: own.length === 0 ? '' : formatLanes(a, b),
    endedAtMs: job.finishedAtMs ?? 0,
    ...(noTime && { noTime }),
  };
}

/** Returns the parameters of a run that differ from the schedule's defaults. */
function ownValuesOf({ firing, retriedAtMs, spec }: JobEntry, rules: ScheduleRules): readonly ParameterValue[] {
  // The timer gives a run the defaults, which may have been changed while it ran.
  if (firing?.origin === 'timer' && retriedAtMs === 0) return [];
  const defaults = new Map(rules.params?.map((parameter) => [parameter.name, parameter.default]));
  return (spec.inputs?.params ?? []).filter(({ name, value }) => defaults.has(name) && defaults.get(name) !== value);
}

function firstParams(params: readonly ParameterValue[]): RunFacts['params'] {
  const first = [];
  let characters = 0;
  for (const { name, value: whole } of params) {
    if (characters >= MAX_PARAMS_CHARACTERS) break;
    const value = shortened(whole, MAX_VALUE_CHARACTERS);
    first.push({ name, value });
    characters += name.length + value.length;
  }
  return first;
}

/** Cuts a text without splitting a surrogate pair. */
function shortened(text: string, maxCharacters: number): string {
  if (text.length <= maxCharacters) return text;
  return `${text.slice(0, maxCharacters - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}
