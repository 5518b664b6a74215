import { jobSpecToWire } from '@synod/contracts';
import type { InnerSpec, JobSpec, Step } from '@synod/jobs';
import type { SeededRandom } from '@synod/testkit';
import type { WireParameterInput } from '@synod/wire';
import type { ParameterChecker } from './parameter-checker.js';
import { CONDITIONS, FILES_PATH, SAMPLE_VALUES, ZONES } from './parameter-model.js';
import type { Values } from './parameter-model.js';
import { commandLine } from '../workers/process-table.js';
import { PLAIN } from '../workflows/workflow-shapes.js';

export interface ParameterClientModules {
  readonly random: SeededRandom;
  readonly checker: ParameterChecker;
  /** Sends a request, and retries until it gets a response or one of the `refusals`. */
  readonly call: (
    method: 'submit' | 'setSchedule' | 'pauseSchedule' | 'triggerWithInputs',
    request: unknown,
    refusals: readonly string[],
  ) => Promise<unknown>;
  readonly wait: (delayMs: number) => Promise<void>;
  readonly acknowledged: Set<string>;
  readonly isStopped: () => boolean;
}

const TIMED = 'timed-with-parameters';
const ON_REQUEST = 'on-request';
/** A trigger is invalid if the schedule has meanwhile lost its region, or no longer has a default for its id. */
const INVALID = ['INVALID_REQUEST'];

/**
 * Starts runs with parameters: by the timer, by triggers and by submissions. Each trigger races with an edit that
 * changes the defaults, the allowed values and the time zone of its schedule.
 */
export async function runParameterClients(modules: ParameterClientModules): Promise<void> {
  const { random, wait, call, isStopped } = modules;
  for (const scheduleId of [TIMED, ON_REQUEST]) await define(scheduleId, modules);
  const started: Promise<unknown>[] = [];
  for (let number = 0; !isStopped(); number += 1) {
    const key = `inputs-${number}`;
    const scheduleId = random.pick([TIMED, ON_REQUEST, ON_REQUEST]);
    if (random.chance(0.2)) started.push(submit(key, modules));
    else started.push(define(scheduleId, modules), trigger(scheduleId, key, modules));
    await wait(random.between(200, 1_000));
  }
  await Promise.all(started);
  await call('pauseSchedule', { scheduleId: TIMED }, []);
}

function define(scheduleId: string, { random, call }: ParameterClientModules): Promise<unknown> {
  const isTimed = scheduleId === TIMED;
  const defaults = { ...randomValues(random), region: 'eu' };
  const params = declarations(random.pick(['us', 'ap'])).map((parameter) => {
    const isRequired = !isTimed && parameter.name === 'id' && random.chance(0.3);
    return isRequired ? parameter : { ...parameter, default: (defaults as Values)[parameter.name] };
  });
  const timing = isTimed ? { cron: '*/2 * * * * *', timeZone: random.pick(Object.keys(ZONES)) } : {};
  const spec = { ...timing, params, overlap: 'OVERLAP_POLICY_ALLOW_ALL', job: jobSpecToWire(randomRun(random)) };
  return call('setSchedule', { scheduleId, spec }, []);
}

async function trigger(scheduleId: string, key: string, modules: ParameterClientModules): Promise<void> {
  const { random, checker, call, acknowledged } = modules;
  const values = Object.fromEntries(Object.entries(randomValues(random)).filter(() => random.chance(0.7)));
  const date = random.chance(0.3) ? `2020-02-${random.integer(10, 29)}` : undefined;
  checker.given.set(key, { values, date });
  const answer = await call('triggerWithInputs', { scheduleId, params: values, date, idempotencyKey: key }, INVALID);
  if (answer !== undefined) acknowledged.add((answer as { readonly jobId: string }).jobId);
}

async function submit(key: string, { random, checker, call, acknowledged }: ParameterClientModules): Promise<void> {
  const values = randomValues(random);
  checker.given.set(key, { values });
  const spec = { ...jobSpecToWire(randomRun(random)), params: declarations('us', 'ap'), paramValues: values };
  const answer = await call('submit', { specs: [spec], idempotencyKey: key }, []);
  for (const jobId of (answer as { readonly jobIds: readonly string[] }).jobIds) acknowledged.add(jobId);
}

function declarations(...otherRegions: readonly string[]): (WireParameterInput & { name: string })[] {
  return [
    { name: 'region', enum: ['eu', ...otherRegions] },
    { name: 'id', type: 'PARAMETER_TYPE_INTEGER' },
    { name: 'code' },
    { name: 'dryRun', type: 'PARAMETER_TYPE_BOOLEAN' },
    { name: 'files' },
  ];
}

function randomValues(random: SeededRandom): Values {
  return Object.fromEntries(Object.entries(SAMPLE_VALUES).map(([name, values]) => [name, random.pick<string>(values)]));
}

/** Creates a single command, an array, or a workflow whose steps read parameters. */
function randomRun(random: SeededRandom): JobSpec {
  if (random.chance(0.2)) return command(random);
  if (random.chance(0.2)) return { ...command(random), array: { size: 4, maxRunning: 0, maxFailed: 0 } };
  const condition = (): string => random.pick(Object.keys(CONDITIONS));
  const steps: Step[] = [
    { name: 'first', needs: {}, when: condition(), job: command(random) },
    { name: 'each', needs: {}, forEach: FILES_PATH, job: command(random) },
    { name: 'last', needs: { first: 'succeeded' }, when: condition(), job: command(random) },
  ];
  return { ...PLAIN, queue: 'default', task: { kind: 'workflow', steps } };
}

function command(random: SeededRandom): InnerSpec {
  const args = [...commandLine(random.integer(10, 300), Number(random.chance(0.1)), false), '{}'];
  const task = { kind: 'exec', command: 'simulated', args, env: {}, cwd: '', stdin: '', user: '' } as const;
  return { ...PLAIN, queue: 'default', task };
}
