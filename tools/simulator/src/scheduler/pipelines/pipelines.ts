// Schedules that depend on each other, as a data team would write them.
import { overlapPolicies } from '@synod/contracts';
import type { OverlapPolicy } from '@synod/jobs';
import { SeededRandom } from '@synod/testkit';
import type { WireJobSpecInput, WireScheduleSpecInput, WireStepInput } from '@synod/wire';
import { varyingCommandLine } from '../workers/process-table.js';

export const PIPELINE_QUEUE = 'pipelines';
/** Each of these runs once a day, and comes after the schedules that it waits for. */
export const DAILY_PIPELINES = ['feeds', 'revenue', 'report'] as const;
/** This schedule is due every few seconds, so its timer meets the runs that wait. */
export const FREQUENT_PIPELINE = 'dashboard';

/** Each of these waits for the one before it. The first runs twice a day, and the last needs a range of two days. */
export const CHAIN = ['clicks', 'clicks-daily', 'clicks-trend'] as const;

export const DEFAULT_REGION = 'eu';

/** The overlap policy of each pipeline. It stays the same throughout a run. */
export type Policies = ReadonlyMap<string, OverlapPolicy>;

// Each attempt takes one of these exit codes. The lengths are odd, because the fencing token that selects the code also
// selects a variant of the failure, modulo 8.
const RELIABLE = [0];
const SELDOM_FAILS = [0, 0, 0, 0, 0, 0, 0, 0, 2];
const ALWAYS_FAILS = [2];
const OFTEN_FAILS = [0, 2, 0, 2, 0];

export function policiesOf(seed: number): Policies {
  const random = new SeededRandom(seed);
  const daily = ['skip', 'bufferOne', 'bufferAll', 'cancelOther', 'allowAll'] as const;
  return new Map<string, OverlapPolicy>([
    ...DAILY_PIPELINES.map((scheduleId) => [scheduleId, random.pick(daily)] as const),
    [FREQUENT_PIPELINE, 'skip'],
  ]);
}

/** Returns the pipelines' definitions, upstreams first. The daily ones are due each day at the time of `dueAtMs`. */
export function pipelineSchedules(
  random: SeededRandom,
  policies: Policies,
  dueAtMs: number,
): ReadonlyMap<string, WireScheduleSpecInput> {
  const due = new Date(dueAtMs);
  const expression = `${due.getUTCSeconds()} ${due.getUTCMinutes()} ${due.getUTCHours()} * * *`;
  const daily = { cron: { expression, timeZone: 'UTC' } };
  const params = [{ name: 'region', type: 'PARAMETER_TYPE_STRING', default: DEFAULT_REGION }] as const;
  const schedule = (scheduleId: string, steps: WireStepInput[], settings: WireScheduleSpecInput) => {
    const overlap = overlapPolicies.toWire[policies.get(scheduleId) ?? 'skip'];
    return [scheduleId, { ...settings, overlap, job: { queue: PIPELINE_QUEUE, workflow: { steps } } }] as const;
  };
  return new Map([
    schedule('feeds', feedsSteps(random), { timing: daily, params }),
    schedule('revenue', stepsAfterFeeds(random, 5_000), { timing: daily }),
    schedule('report', reportSteps(random), { timing: daily }),
    schedule(FREQUENT_PIPELINE, stepsAfterFeeds(random, 3_000), { timing: { interval: { everyMs: 2_000 } } }),
  ]);
}

/** Returns the definitions of `CHAIN`. Two steps follow each wait, so that a day can run again between them. */
export function chainSchedules(random: SeededRandom): ReadonlyMap<string, WireScheduleSpecInput> {
  const behind = (wait: NonNullable<WireJobSpecInput['wait']>): WireJobSpecInput => {
    const steps = [
      { name: 'input', job: { wait: { ...wait, timeoutMs: 8_000 } } },
      { name: 'first', needs: after('input'), job: command(random, RELIABLE, 400) },
      { name: 'second', needs: after('first'), job: command(random, SELDOM_FAILS) },
    ];
    return { workflow: { steps } };
  };
  const [input, daily, trend] = CHAIN;
  return new Map([
    [input, chainInput(random, { fails: false })],
    [daily, cronSchedule('0 20 * * *', behind({ schedule: input }))],
    [trend, cronSchedule('0 21 * * *', behind({ schedule: daily, throughDaysBefore: 1 }))],
  ]);
}

/** Returns a definition of the first schedule of `CHAIN`. */
export function chainInput(random: SeededRandom, { fails }: { fails: boolean }): WireScheduleSpecInput {
  return cronSchedule('0 6,18 * * *', command(random, fails ? ALWAYS_FAILS : RELIABLE));
}

/** Creates a command that mostly answers "not yet", and now and then fails in another way. */
export function pollingCommand(random: SeededRandom, timeoutMs = random.pick([200, 1_500])): WireJobSpecInput {
  const notYet = random.pick([1, 75]);
  return {
    ...command(random, [notYet, 0, notYet, 2, notYet, 0, notYet]),
    poll: { everyMs: 100, timeoutMs, ...(notYet !== 1 && { notYet: [notYet] }) },
    retry: { maxAttempts: 2, initialMs: 50 },
  };
}

/** Creates a command that always answers "not yet", and pauses for long enough that a user finds it between checks. */
export function hopelessPoll(random: SeededRandom): WireJobSpecInput {
  return { ...command(random, [1]), queue: PIPELINE_QUEUE, poll: { everyMs: 2_000, timeoutMs: 5_000 } };
}

function feedsSteps(random: SeededRandom): WireStepInput[] {
  const fetch = { ...command(random, OFTEN_FAILS), array: { maxFailed: random.pick([0, 3]) } };
  return [
    { name: 'arrived', job: pollingCommand(random, 1_500) },
    { name: 'rates', allowFailure: true, job: pollingCommand(random, 100) },
    { name: 'fetch', needs: after('arrived'), items: ['bus', 'tram', 'ferry'], allowFailure: true, job: fetch },
    { name: 'convert', needs: after('fetch'), forEach: 'fetch', job: command(random, RELIABLE) },
    { name: 'load', needs: after('rates', 'fetch', 'convert'), job: command(random, SELDOM_FAILS) },
  ];
}

function stepsAfterFeeds(random: SeededRandom, timeoutMs: number): WireStepInput[] {
  return [
    { name: 'feeds', job: { wait: { schedule: 'feeds', timeoutMs } } },
    // This step is in a queue that the operators pause and limit.
    { name: 'add-up', needs: after('feeds'), job: { ...command(random, SELDOM_FAILS, 500), queue: 'team' } },
  ];
}

function reportSteps(random: SeededRandom): WireStepInput[] {
  return [
    { name: 'prepare', job: command(random, RELIABLE) },
    { name: 'feeds', needs: after('prepare'), job: { wait: { schedule: 'feeds', timeoutMs: 5_000 } } },
    { name: 'revenue', allowFailure: true, job: { wait: { schedule: 'revenue', timeoutMs: 2_500 } } },
    { name: 'yesterday', job: { wait: { schedule: 'report', daysBefore: 1, timeoutMs: 6_000 } } },
    { name: 'publish', needs: after('feeds', 'revenue', 'yesterday'), job: command(random, SELDOM_FAILS, 500) },
  ];
}

function cronSchedule(expression: string, job: WireJobSpecInput): WireScheduleSpecInput {
  return { timing: { cron: { expression, timeZone: 'UTC' } }, job: { ...job, queue: PIPELINE_QUEUE } };
}

function after(...names: string[]): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, 'succeeded']));
}

function command(random: SeededRandom, exitCodes: readonly number[], maxWorkMs = 80): WireJobSpecInput {
  const args = varyingCommandLine(random.integer(maxWorkMs / 4, maxWorkMs), exitCodes);
  return { exec: { command: 'simulated', args }, lostAfterMs: 3_000, killGraceMs: 100, waitForWorker: true };
}
