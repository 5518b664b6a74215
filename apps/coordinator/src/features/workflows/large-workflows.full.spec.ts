import { once } from 'node:events';
import { credentials } from '@grpc/grpc-js';
import { callUnary } from '@synod/rpc';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { services } from '@synod/wire';
import type { WireSubmitStreamResponse } from '@synod/wire';
import { codecOf } from '../../api/large-messages/message-parts.js';
import { HttpBench } from '../../testing/http.spec-support.js';
import type { Answer } from '../../testing/http.spec-support.js';
import { WorkPerTurn } from '../../testing/turns.spec-support.js';

const STEPS = 1_200;
/** Two slices, because the end of one computation and the beginning of the next may share a turn. */
const MAX_STEPS_PER_TURN = 400;
const CALL_OPTIONS = { deadlineMs: HANG_LIMIT_MS };

const steps = Array.from({ length: STEPS }, (_, at) => ({
  name: `s${at}`,
  needs: at === 0 ? {} : { [`s${at - 1}`]: 'succeeded' },
  job: { exec: { command: 'echo', args: [`${at}`] } },
}));
const spec = { workflow: { steps } };
const schedule = { cron: '0 0 29 2 *', job: spec };

let bench: HttpBench;
let jobs: InstanceType<typeof services.JobService>;
let schedules: InstanceType<typeof services.ScheduleService>;
let jobId: string;

beforeAll(async () => {
  bench = await HttpBench.start();
  jobs = new services.JobService(bench.address, credentials.createInsecure());
  schedules = new services.ScheduleService(bench.address, credentials.createInsecure());
  jobId = await bench.submit(spec);
  await succeeds(bench.call('PUT', '/v1/schedules/large', { spec: schedule }));
});

afterEach(() => jest.restoreAllMocks());

afterAll(async () => {
  jobs.close();
  schedules.close();
  await bench.stop();
});

async function succeeds(answering: Promise<Answer>): Promise<void> {
  expect((await answering).status).toBeLessThan(300);
}

async function submitOnStream(): Promise<void> {
  const stream = jobs.submitStream();
  stream.end({ submissions: [{ requestId: 1, specs: [spec] }] });
  const [{ answers }] = (await once(stream, 'data')) as [WireSubmitStreamResponse];
  expect(answers[0]?.jobIds).toHaveLength(1);
}

/** Counts the messages of this type that the coordinator encodes or decodes on their own. */
function watch(message: string, method: 'serialize' | 'deserialize'): WorkPerTurn {
  const work = new WorkPerTurn();
  const codec = codecOf(message);
  const original = codec[method].bind(codec) as (value: unknown) => never;
  jest.spyOn(codec, method).mockImplementation((value: unknown) => {
    work.count();
    return original(value);
  });
  return work;
}

function expectEachStepInSlices({ total, most }: WorkPerTurn): void {
  expect(total).toBe(STEPS);
  expect(most).toBeLessThanOrEqual(MAX_STEPS_PER_TURN);
}

describe('a workflow with many steps', () => {
  it.each<[string, () => Promise<unknown>]>([
    ['POST /v1/jobs', () => succeeds(bench.post('/v1/jobs', spec))],
    ['POST /v1/jobs with a list', () => succeeds(bench.post('/v1/jobs', { jobs: [spec] }))],
    ['POST /v1/jobs:plan', () => succeeds(bench.post('/v1/jobs:plan', { specs: [spec] }))],
    ['PUT /v1/schedules/ID', () => succeeds(bench.call('PUT', '/v1/schedules/large', { spec: schedule }))],
    ['SubmitJob', () => callUnary(jobs, 'submitJob', { spec }, CALL_OPTIONS)],
    ['SubmitJobs', () => callUnary(jobs, 'submitJobs', { specs: [spec] }, CALL_OPTIONS)],
    ['SubmitStream', submitOnStream],
    ['SetSchedule', () => callUnary(schedules, 'setSchedule', { scheduleId: 'large', spec: schedule }, CALL_OPTIONS)],
  ])('is received in slices by %s', async (_name, call) => {
    const decoded = watch('Step', 'deserialize');
    await call();
    expectEachStepInSlices(decoded);
  });

  it.each<[string, string, () => Promise<unknown>]>([
    ['GET /v1/jobs/ID', 'StepStatus', () => succeeds(bench.get(`/v1/jobs/${jobId}`))],
    ['GET /v1/schedules/ID', 'Step', () => succeeds(bench.get('/v1/schedules/large'))],
    ['GET /v1/schedules', 'Step', () => succeeds(bench.get('/v1/schedules'))],
    ['GetJob', 'StepStatus', () => callUnary(jobs, 'getJob', { jobId }, CALL_OPTIONS)],
    ['GetSchedule', 'Step', () => callUnary(schedules, 'getSchedule', { scheduleId: 'large' }, CALL_OPTIONS)],
    ['ListSchedules', 'Step', () => callUnary(schedules, 'listSchedules', {}, CALL_OPTIONS)],
  ])('is sent in slices by %s', async (_name, message, call) => {
    const encoded = watch(message, 'serialize');
    await call();
    expectEachStepInSlices(encoded);
  });

  it('may take more than 1 MiB of JSON in a schedule and in a plan, as in a submission', async () => {
    const job = { exec: { command: 'echo', args: ['x'.repeat(100_000)] } };
    const large = { workflow: { steps: steps.slice(0, 15).map((step) => ({ ...step, job })) } };
    await succeeds(bench.post('/v1/jobs:plan', { specs: [large] }));
    await succeeds(bench.call('PUT', '/v1/schedules/wordy', { spec: { ...schedule, job: large } }));
    await succeeds(bench.call('DELETE', '/v1/schedules/wordy'));
  });

  describe.each([
    ['an unknown field', { name: 'last', job: { exec: { comand: 'true' } } }, 'job.exec.comand'],
    ['a value of the wrong type', 'last', ''],
    ['an invalid name', { name: 'a.b', job: { exec: { command: 'true' } } }, 'name'],
  ])('with %s in its last step', (_what, last, field) => {
    const invalid = { workflow: { steps: [...steps, last] } };
    const path = `workflow.steps[${STEPS}]${field && `.${field}`}`;

    it.each([
      ['POST', '/v1/jobs', invalid, path],
      ['POST', '/v1/jobs', { jobs: [steps[0]?.job, invalid] }, `jobs[1].${path}`],
      ['PUT', '/v1/schedules/large', { spec: { ...schedule, job: invalid } }, `spec.job.${path}`],
    ])('is refused by %s %s, which names the place', async (method, url, body, place) => {
      const { status, text } = await bench.call(method, url, body);
      expect(status).toBe(400);
      expect(text).toContain(`"field":"${place}"`);
    });
  });
});
