import { parseTiming } from '@synod/cron';
import { ON_REQUEST_TIMING } from '@synod/jobs';
import type { AppliedEntry, CommandEnvelope, Firing, JobSpec, ParameterValue, ScheduleSpec } from '@synod/jobs';
import { OLDER_WORKER, VARIABLES, ZONES } from './parameter-model.js';
import type { Values } from './parameter-model.js';
import type { JobProcess } from '../workers/process-table.js';
import type { QueueCheckerModules } from '../queue-checker.js';

/** What a client gave for one run. A submission gives the value of every parameter. */
export interface GivenInputs {
  readonly values: Values;
  readonly date?: string | undefined;
}

const HOUR_MS = 3_600_000;

/**
 * Checks that each attempt gets exactly the values and the date of its run. It works them out from what the clients
 * gave and from the definition that the schedule had when the run was created. It must see each log entry once.
 */
export class ParameterChecker {
  /** What the clients gave, by the idempotency key of their request. */
  readonly given = new Map<string, GivenInputs>();
  private readonly schedules = new Map<string, ScheduleSpec>();
  /** The inputs of each job that has parameters, including child jobs. */
  private readonly inputs = new Map<string, GivenInputs>();

  constructor(private readonly modules: QueueCheckerModules) {}

  /**
   * Follows one log entry. It puts the expected values into the specs of new runs in `specs`, so that the model of
   * their workflows decides `when` and `forEach` by those values.
   */
  learn(
    { events, replies }: AppliedEntry,
    envelopes: readonly CommandEnvelope[],
    isNew: readonly boolean[],
    specs: Map<string, JobSpec>,
  ): void {
    const definitions: ScheduleSpec[] = [];
    const requested = new Map<string, GivenInputs | undefined>();
    envelopes.forEach(({ body }, index) => {
      const reply = replies[index];
      if (isNew[index] !== true) return;
      if (body.type === 'setSchedule' && reply?.type === 'scheduleChanged' && reply.change !== 'unchanged') {
        definitions.push(body.spec);
      } else if (body.type === 'submitJobs' && reply?.type === 'jobsSubmitted') {
        for (const jobId of reply.jobIds) requested.set(jobId, this.given.get(body.idempotencyKey ?? ''));
      } else if (body.type === 'triggerSchedule' && reply?.type === 'scheduleTriggered') {
        requested.set(reply.jobId ?? '', this.given.get(body.idempotencyKey ?? ''));
      } else if (body.type === 'triggerSchedule' && reply?.type === 'refused') {
        if (reply.refusal.code === 'revisionMismatch') this.modules.event('triggerOvertakenByEdit');
      }
    });
    for (const event of events) {
      if (event.type === 'scheduleChanged' && ['created', 'updated'].includes(event.change)) {
        this.schedules.set(event.scheduleId, definitions.shift() as ScheduleSpec);
      }
      if (event.type !== 'jobSubmitted') continue;
      const { jobId, part, firing } = event;
      const given = part === undefined ? requested.get(jobId) : this.inputs.get(part.parent);
      const inputs = firing === undefined ? given : this.inputsOfFiring(firing, given);
      if (inputs === undefined) continue;
      this.inputs.set(jobId, inputs);
      const spec = specs.get(jobId);
      if (spec !== undefined) specs.set(jobId, { ...spec, inputs: { params: asParameters(inputs.values) } });
    }
  }

  processStarted({ jobId, attempt, workerId, given }: JobProcess): void {
    const { expect, event } = this.modules;
    const { values = {}, date } = this.inputs.get(jobId) ?? {};
    const env = given?.env ?? {};
    const wanted = Object.entries(values).map(([name, value]) => `${VARIABLES[name]}=${value}`);
    const found = Object.entries(env)
      .filter(([name]) => name.startsWith('SYNOD_PARAM_'))
      .map(([name, value]) => `${name}=${value}`);
    expect(
      JSON.stringify(found.sort()) === JSON.stringify(wanted.sort()),
      'an attempt gets exactly the values of its run',
      () => `${jobId} got ${JSON.stringify(found)}, not ${JSON.stringify(wanted)}`,
    );
    if (!this.inputs.has(jobId)) return;
    expect(
      env['SYNOD_DATE'] === date,
      'an attempt gets the date of its run',
      () => `${jobId} got ${env['SYNOD_DATE']}, not ${date}`,
    );
    expect(workerId !== OLDER_WORKER, 'a job with parameters never goes to an older worker', () => jobId);
    if (attempt > 1) event('laterAttemptGotValues');
  }

  /** Works out the inputs of a schedule's run. Returns undefined if the schedule has no parameters. */
  private inputsOfFiring(
    { scheduleId, nominalMs, origin }: Firing,
    given: GivenInputs | undefined,
  ): GivenInputs | undefined {
    const { expect, event } = this.modules;
    const { params, timing } = this.schedules.get(scheduleId) as ScheduleSpec;
    const isOnRequest = timing === ON_REQUEST_TIMING;
    expect(!isOnRequest || origin === 'trigger', 'a schedule without a timing runs only on request', () => scheduleId);
    if (params === undefined) return undefined;
    const values: Record<string, string> = {};
    for (const { name, default: fallback, enum: choices } of params) {
      const value = given?.values[name] ?? fallback;
      const isAllowed = value !== undefined && (choices?.includes(value) ?? true);
      expect(isAllowed, 'a run has only values that its schedule allows', () => `${scheduleId}: ${name} is ${value}`);
      values[name] = value ?? '';
    }
    event(isOnRequest ? 'ranOnRequestWithValues' : origin === 'timer' ? 'firedWithDefaults' : 'triggeredWithValues');
    if (given?.date !== undefined) event('dateGivenByHand');
    const parsed = isOnRequest ? undefined : parseTiming(timing);
    const offsetHours = parsed?.kind === 'cron' ? (ZONES[parsed.timeZone] as number) : 0;
    return { values, date: given?.date ?? new Date(nominalMs + offsetHours * HOUR_MS).toISOString().slice(0, 10) };
  }
}

/** The model reads only names and values, so the type doesn't matter. */
function asParameters(values: Values): ParameterValue[] {
  return Object.entries(values).map(([name, value]) => ({ name, type: 'string', value }));
}
