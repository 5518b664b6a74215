// Builds job specs that are at several limits at once. A count is at its documented maximum, and the texts are as long
// as a given number of bytes allows.
import type { JobSpec, StepSpec } from '@synod/client';
import type { SeededRandom } from '@synod/testkit';
import {
  ARGUMENT_MAX_BYTES,
  ARGUMENTS_MAX,
  ARRAY_MAX_SIZE,
  ENV_MAX,
  HTTP_HEADER_MAX_CHARACTERS,
  HTTP_HEADERS_MAX,
  LABEL_VALUE_MAX_CHARACTERS,
  LABELS_MAX,
  NEEDS_MAX,
  PAYLOAD_MAX_BYTES,
  STEPS_MAX,
  SUBMIT_MAX_JOBS,
} from '@synod/wire';

/** Builds a value whose texts take about this many bytes in a request. Equal sizes give equal values. */
export type Sized<Value> = (bytes: number) => Value;
type RequestGenerator<Value> = (random: SeededRandom) => Sized<Value>;

/** Each of these has a different ratio between its sizes in a request, in JSON and on the heap. */
const CHARACTERS = ['x', '"', '\u0001', 'é', '語', '😀'];
const MAX_EXIT_CODE = 255;
/** Keeps a job waiting, so that it stays unchanged while a test runs. */
const NEVER_STARTS = { delayMs: 86_400_000 } as const;

function times<Item>(count: number, item: (index: number) => Item): Item[] {
  return Array.from({ length: count }, (_none, index) => item(index));
}

function named(count: number, value: (index: number) => string): Record<string, string> {
  return Object.fromEntries(times(count, (index) => [`N${index}`, value(index)]));
}

function text(character: string, bytes: number, maxBytes: number): string {
  return character.repeat(Math.floor(Math.min(bytes, maxBytes) / Buffer.byteLength(character)));
}

const payload = (bytes: number): Buffer => Buffer.alloc(Math.min(Math.floor(bytes), PAYLOAD_MAX_BYTES), 0xfb);

const aHandlerJob: Sized<JobSpec> = (bytes) => ({ handler: { handler: 'h', payload: payload(bytes) } });

/** Returns a task that spends its bytes on a few long texts, or on as many short ones as is allowed. */
function aTask(random: SeededRandom): Sized<JobSpec> {
  const character = random.pick(CHARACTERS);
  const bytesPerText = random.pick([2, 16, Infinity]);
  const texts = (bytes: number, maxCount: number, maxBytes = ARGUMENT_MAX_BYTES - 8, of = character) => {
    const count = Math.min(maxCount, Math.ceil(bytes / Math.min(bytesPerText, maxBytes)));
    return { count, each: text(of, Math.max(0, bytes / count - 2), maxBytes) };
  };
  return random.pick<Sized<JobSpec>>([
    (bytes) => {
      const { count, each } = texts(bytes, ARGUMENTS_MAX);
      return { exec: { command: 'true', args: times(count, () => each) } };
    },
    (bytes) => {
      const { count, each } = texts(bytes / 2, ENV_MAX - 1);
      return { exec: { command: 'true', env: named(count, () => each), stdin: payload(bytes / 2) } };
    },
    (bytes) => {
      const { count, each } = texts(bytes / 2, HTTP_HEADERS_MAX - 1, HTTP_HEADER_MAX_CHARACTERS, '"');
      const headers = named(count, () => each);
      return { http: { method: 'POST', url: 'http://127.0.0.1:1/', headers, body: payload(bytes / 2) } };
    },
    aHandlerJob,
  ]);
}

/** Returns a job that may also have the most labels, the longest retry policy and a large on-failure job. */
function aJob(random: SeededRandom): Sized<JobSpec> {
  const task = aTask(random);
  const onFailure = random.chance(0.3) ? aTask(random) : undefined;
  const hasLists = random.chance(0.5);
  return (bytes) => {
    const listCount = hasLists ? Math.floor(bytes / 64) : 0;
    const label = text('x', bytes / 4 / LABELS_MAX, LABEL_VALUE_MAX_CHARACTERS);
    return {
      ...task(onFailure ? bytes / 2 : bytes),
      ...(onFailure && { onFailure: onFailure(bytes / 2) }),
      labels: named(Math.min(listCount, LABELS_MAX - 1), () => label),
      retry: { notRetriedExitCodes: times(Math.min(listCount, MAX_EXIT_CODE), (code) => code + 1) },
    };
  };
}

/** Returns a workflow whose steps have equal jobs, which the log stores once, and inherit a large environment. */
function aWorkflow(random: SeededRandom): Sized<JobSpec> {
  const maxSteps = random.pick([100, 1_000, STEPS_MAX]);
  const maxNeeds = random.pick([0, Math.min(50, NEEDS_MAX / maxSteps)]);
  const maxEnv = random.pick([0, 1, ENV_MAX]);
  const character = random.pick(CHARACTERS);
  const task = aTask(random);
  return (bytes) => {
    const stepCount = Math.min(maxSteps, Math.ceil(bytes / 400));
    const stepBytes = bytes / stepCount;
    const needCount = Math.min(maxNeeds, Math.floor(stepBytes / 80));
    const envCount = Math.min(maxEnv, Math.floor(stepBytes / 200));
    const job = task(stepBytes / 2);
    const steps = times(stepCount, (index): StepSpec => {
      const needs = times(Math.min(index, needCount), (needed) => [`s${needed}`, 'succeeded'] as const);
      return { name: `s${index}`, job, needs: Object.fromEntries(needs) };
    });
    const value = text(character, stepBytes / 8 / Math.max(envCount, 1), ARGUMENT_MAX_BYTES - 8);
    return { workflow: { steps, env: named(envCount, () => value) } };
  };
}

/** Returns a workflow whose steps retry on only one exit code. The lists of the other codes fill a log entry. */
function aWorkflowOfLists(random: SeededRandom): Sized<JobSpec> {
  const bytesPerStep = random.integer(2_050, 2_150);
  return (bytes) => {
    const stepCount = Math.ceil(bytes / bytesPerStep);
    const codes = times(MAX_EXIT_CODE, (index) => index + 1);
    const retry = { notRetriedExitCodes: codes.filter((code) => code !== (stepCount % MAX_EXIT_CODE) + 1) };
    const job = { exec: { command: 'true' }, retry };
    return { workflow: { steps: times(stepCount, (index) => ({ name: `s${index}`, job })) } };
  };
}

function anArray(random: SeededRandom): Sized<JobSpec> {
  const job = aJob(random);
  return (bytes) => ({ ...job(bytes), array: ARRAY_MAX_SIZE });
}

/** The last spec is smaller than the others. Equal specs are stored once, and one different spec ends that for all. */
function submissionOf(count: number, aSpec: RequestGenerator<JobSpec>): RequestGenerator<readonly JobSpec[]> {
  return (random) => {
    const spec = aSpec(random);
    return (bytes) => {
      const usual = { ...spec(bytes / count), ...NEVER_STARTS };
      return [...times(count - 1, () => usual), { ...spec((0.9 * bytes) / count), ...NEVER_STARTS }];
    };
  };
}

export const SUBMISSIONS: readonly (readonly [name: string, RequestGenerator<readonly JobSpec[]>])[] = [
  ['one workflow', submissionOf(1, aWorkflow)],
  ['workflows with long lists', submissionOf(3, aWorkflowOfLists)],
  ['arrays', submissionOf(3, anArray)],
  ['large jobs', submissionOf(16, aJob)],
  ['many jobs', submissionOf(2_000, aJob)],
  ['the most jobs', submissionOf(SUBMIT_MAX_JOBS, () => aHandlerJob)],
];

export const SCHEDULED_JOBS: readonly (readonly [name: string, RequestGenerator<JobSpec>])[] = [
  ['job', aJob],
  ['workflow', aWorkflow],
];
