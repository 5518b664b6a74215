import { summaryOf } from '@synod/contracts';
import { FINAL_JOB_STATES } from '@synod/jobs';
import type { Firing, JobRecord, ScheduleRecord } from '@synod/jobs';
import type { WireScheduleDayInput, WireUncountedRunInput } from '@synod/wire';
import { MAX_LISTED_TIMES, STATE } from './time-states.js';
import type { TimeState } from './time-states.js';

/** Collects the runs of one day that don't count for it. */
export class UncountedRuns {
  private readonly otherValueCounts: Record<string, number> = {};
  private readonly listed: (WireUncountedRunInput & { readonly nominalMs: number })[] = [];

  constructor(private readonly schedule: ScheduleRecord) {}

  /** Call it with the newest run first. */
  add(run: JobRecord, { nominalMs, otherValues }: Firing): void {
    const state = stateOf(run);
    if (otherValues) this.otherValueCounts[state] = (this.otherValueCounts[state] ?? 0) + 1;
    if (this.listed.length === MAX_LISTED_TIMES) return;
    const reason = otherValues ? otherValuesText(this.schedule, run) : 'on request';
    this.listed.push({ jobId: run.jobId, nominalMs, state, reason });
  }

  toWire(withRuns: boolean): Pick<WireScheduleDayInput, 'otherValueCounts' | 'uncountedRuns'> {
    const uncountedRuns = withRuns ? this.listed.toSorted((left, right) => left.nominalMs - right.nominalMs) : [];
    return { otherValueCounts: this.otherValueCounts, uncountedRuns };
  }
}

function stateOf({ state }: JobRecord): TimeState {
  if (!FINAL_JOB_STATES.has(state)) return STATE.running;
  return state === 'succeeded' ? STATE.succeeded : STATE.failed;
}

/** Names the values that differ from the present defaults, shortened as in a list of jobs. */
function otherValuesText({ spec }: ScheduleRecord, run: JobRecord): string {
  const defaults = new Map(spec.params?.map((declared) => [declared.name, declared.default]));
  const params = (run.spec.inputs?.params ?? []).filter(({ name, value }) => defaults.get(name) !== value);
  const shown = summaryOf({ ...run, spec: { ...run.spec, inputs: { params } } }).spec.inputs?.params ?? [];
  return shown.map(({ name, value }) => `${name}=${value}`).join(', ') || 'other than the defaults of that time';
}
