// Schedules that wait for each other. Requests whose fields are drawn independently hardly ever form such a chain.
import type { WireJobSpecInput, WireScheduleSpecInput, WireStepInput } from '@synod/wire';
import { PIPELINE_QUEUE, PIPELINES } from '../world.js';
import type { Dice } from './dice.js';
import type { Situation } from './situation.js';

const DAILY = '0 6 * * *';
/** The lists of times overlap, so that an edit keeps some of a day's times and changes others. */
const SEVERAL_TIMES = ['0 6,18 * * *', '0 6,18 * * *', '0 0,6,12 * * *'];
const OVERLAPS = [
  'OVERLAP_POLICY_SKIP',
  'OVERLAP_POLICY_BUFFER_ALL',
  'OVERLAP_POLICY_ALLOW_ALL',
  'OVERLAP_POLICY_CANCEL_OTHER',
] as const;
const COMMAND: WireJobSpecInput = { exec: { command: 'true' } };

/** Draws the definition of one of `PIPELINES`. It mostly waits for the one before it. */
export function drawPipeline({ dice }: Situation, scheduleId: string): WireScheduleSpecInput {
  const upstreams = PIPELINES.slice(0, PIPELINES.indexOf(scheduleId));
  const severalTimesChance = upstreams.length === 0 ? 0.8 : 0.15;
  const expression = dice.chance(severalTimesChance) ? dice.pick(SEVERAL_TIMES) : DAILY;
  const waits = [
    ...upstreams.filter((_, index) => dice.chance(index === upstreams.length - 1 ? 0.95 : 0.2)),
    ...(dice.chance(0.25) ? [scheduleId] : []),
  ].map((upstream, index) => drawWait(dice, `wait${index}`, upstream, upstream === scheduleId ? 1 : 0));
  const job = waits.length === 0 && dice.chance(0.6) ? COMMAND : { workflow: { steps: withWork(dice, waits) } };
  return {
    timing: { cron: { expression, timeZone: dice.chance(0.9) ? 'UTC' : 'Europe/Berlin' } },
    overlap: dice.pick(OVERLAPS),
    params: [{ name: 'p0', default: '1' }],
    job: { ...job, queue: PIPELINE_QUEUE },
  };
}

function drawWait(dice: Dice, name: string, schedule: string, daysBefore: number): WireStepInput {
  const wait = {
    schedule,
    daysBefore,
    ...(dice.chance(0.35) && { throughDaysBefore: daysBefore + 1 }),
    ...(dice.chance(0.2) && { timeoutMs: dice.pick([1_000, 60_000]) }),
  };
  return { name, job: { wait }, ...(dice.chance(0.1) && { allowFailure: true }) };
}

/** Adds commands to the waits. Each needs some of the steps before it, so it is behind a wait directly, indirectly or not at all. */
function withWork(dice: Dice, waits: readonly WireStepInput[]): WireStepInput[] {
  // A wait that depends on another may be skipped.
  const steps = waits.map((wait, index) =>
    index > 0 && dice.chance(0.25) ? { ...wait, needs: { wait0: dice.pick(['failed', 'ran']) } } : wait,
  );
  const commands = waits.length > 0 && dice.chance(0.05) ? 0 : dice.integer(1, 3);
  for (let index = 0; index < commands; index += 1) {
    const needed = steps.filter((step) => dice.chance(step === steps.at(-1) ? 0.8 : 0.5));
    steps.push({
      name: `work${index}`,
      needs: Object.fromEntries(needed.map(({ name = '' }) => [name, drawCondition(dice)] as const)),
      job: dice.chance(0.1) ? { ...COMMAND, array: { size: 2 } } : COMMAND,
      ...(dice.chance(0.1) && { allowFailure: true }),
    });
  }
  return steps;
}

function drawCondition(dice: Dice): string {
  return dice.chance(0.85) ? 'succeeded' : dice.pick(['finished', 'failed', 'ran']);
}
