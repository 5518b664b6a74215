import { parseTiming } from '@synod/cron';
import { ON_REQUEST_TIMING } from '@synod/jobs';
import type { Firing, JobEvent, JobSpec, ParameterValue, ScheduleSpec } from '@synod/jobs';
import { OLDER_WORKER, VARIABLES, ZONES } from './parameter-model.js';
import type { Values } from './parameter-model.js';
import type { JobProcess } from '../workers/process-table.js';
import type { LogChecker } from '../../checkers/log-checker.js';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { Moment, ObservedCommand } from '../../checkers/observed-entry.js';
import type { FiringChecker } from '../../checkers/schedules/firings.js';

/** What a client gave for one run. A submission gives the value of every parameter. */
export interface GivenInputs {
  readonly values: Values;
  readonly date?: string | undefined;
}

const HOUR_MS = 3_600_000;

/**
 * Checks that each attempt gets exactly the values and the date of its run. It works them out from what the clients
 * gave and from the definition that the schedule had when the run was created.
 */
export class ParameterChecker implements LogChecker {
  /** What the clients gave, by the idempotency key of their request. */
  readonly given = new Map<string, GivenInputs>();
  /** The inputs of each job that has parameters, including child jobs. */
  private readonly inputs = new Map<string, GivenInputs>();

  constructor(
    private readonly firings: FiringChecker,
    private readonly count: CountEvent,
  ) {}

  /** Returns the spec with the values that its job must have. The model of workflows evaluates `when` with those. */
  withValues(jobId: string, spec: JobSpec): JobSpec {
    const inputs = this.inputs.get(jobId);
    return inputs === undefined ? spec : { ...spec, inputs: { params: asParameters(inputs.values) } };
  }

  learnCommand({ body, reply }: ObservedCommand): void {
    const isOutdated = reply.type === 'refused' && reply.refusal.code === 'revisionMismatch';
    if (body.type === 'triggerSchedule' && isOutdated) this.count('triggerOvertakenByEdit');
  }

  learnEvent(event: JobEvent, { command }: Moment): void {
    if (event.type !== 'jobSubmitted') return;
    const { jobId, part, firing } = event;
    const key = command !== undefined && 'idempotencyKey' in command.body ? command.body.idempotencyKey : undefined;
    const given = part === undefined ? this.given.get(key ?? '') : this.inputs.get(part.parent);
    const inputs = firing === undefined ? given : this.inputsOfFiring(firing, given);
    if (inputs !== undefined) this.inputs.set(jobId, inputs);
  }

  processStarted({ jobId, attempt, workerId, given }: JobProcess): void {
    const { values = {}, date } = this.inputs.get(jobId) ?? {};
    const env = given?.env ?? {};
    const wanted = Object.entries(values).map(([name, value]) => `${VARIABLES[name]}=${value}`);
    const found = Object.entries(env)
      .filter(([name]) => name.startsWith('SYNOD_PARAM_'))
      .map(([name, value]) => `${name}=${value}`);
    expectThat(
      JSON.stringify(found.sort()) === JSON.stringify(wanted.sort()),
      'an attempt gets exactly the values of its run',
      () => `${jobId} got ${JSON.stringify(found)}, not ${JSON.stringify(wanted)}`,
    );
    if (!this.inputs.has(jobId)) return;
    expectThat(
      env['SYNOD_DATE'] === date,
      'an attempt gets the date of its run',
      () => `${jobId} got ${env['SYNOD_DATE']}, not ${date}`,
    );
    expectThat(workerId !== OLDER_WORKER, 'a job with parameters never goes to an older worker', () => jobId);
    if (attempt > 1) this.count('laterAttemptGotValues');
  }

  /** Works out the inputs of a schedule's run. Returns undefined if the schedule has no parameters. */
  private inputsOfFiring(
    { scheduleId, nominalMs, origin }: Firing,
    given: GivenInputs | undefined,
  ): GivenInputs | undefined {
    const { params, timing } = this.firings.schedules.get(scheduleId)?.spec as ScheduleSpec;
    const isOnRequest = timing === ON_REQUEST_TIMING;
    if (params === undefined) return undefined;
    const values: Record<string, string> = {};
    for (const { name, default: fallback, enum: choices } of params) {
      const value = given?.values[name] ?? fallback;
      const isAllowed = value !== undefined && (choices?.includes(value) ?? true);
      expectThat(
        isAllowed,
        'a run has only values that its schedule allows',
        () => `${scheduleId}: ${name} is ${value}`,
      );
      values[name] = value ?? '';
    }
    this.count(
      isOnRequest ? 'ranOnRequestWithValues' : origin === 'timer' ? 'firedWithDefaults' : 'triggeredWithValues',
    );
    if (given?.date !== undefined) this.count('dateGivenByHand');
    const parsed = isOnRequest ? undefined : parseTiming(timing);
    const offsetHours = parsed?.kind === 'cron' ? (ZONES[parsed.timeZone] as number) : 0;
    return { values, date: given?.date ?? new Date(nominalMs + offsetHours * HOUR_MS).toISOString().slice(0, 10) };
  }
}

/** The model reads only names and values, so the type doesn't matter. */
function asParameters(values: Values): ParameterValue[] {
  return Object.entries(values).map(([name, value]) => ({ name, type: 'string', value }));
}
