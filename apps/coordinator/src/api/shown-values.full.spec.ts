import { randomBytes } from 'node:crypto';
import { credentials, Metadata } from '@grpc/grpc-js';
import { connect, KNOWN_FIELDS_HEADER } from '@synod/rpc';
import { PAYLOAD_MAX_BYTES, services } from '@synod/wire';
import { refOf, refusedWith, Site } from '../features/values/values.spec-support.js';
import type { TestCoordinator } from '../features/values/values.spec-support.js';
import { callPatiently } from '../testing/calls.spec-support.js';
import { showValuesOfJob } from './shown-values.js';

const PAYLOAD = randomBytes(1_000);
const TOO_OLD = { reason: 'CLIENT_TOO_OLD', message: expect.stringContaining('ValueRef.sha256') as string };

const site = new Site();
let coordinator: TestCoordinator;
let address: string;
let jobId: string;
/** A plain gRPC client, which is all that a released version's library looks like to a coordinator. */
let older: InstanceType<typeof services.JobService>;

beforeAll(async () => {
  coordinator = await site.start('c1', '--value-store', site.path('values'));
  address = coordinator.app.address ?? '';
  jobId = await coordinator.submitWith(PAYLOAD);
  const job = { handler: { handler: 'resize', payloadRef: refOf(PAYLOAD) } };
  await coordinator.send('PUT', '/v1/schedules/yearly', { spec: { cron: '@yearly', job } });
  older = new services.JobService(address, credentials.createInsecure());
});
afterAll(async () => {
  older.close();
  await site.stop();
});

describe('a gRPC client that does not know references', () => {
  it('is refused a job and a schedule with a stored payload', async () => {
    await expect(callPatiently(older, 'getJob', { jobId })).rejects.toMatchObject(TOO_OLD);
    const schedules = new services.ScheduleService(address, credentials.createInsecure());
    await expect(callPatiently(schedules, 'getSchedule', { scheduleId: 'yearly' })).rejects.toMatchObject(TOO_OLD);
    schedules.close();
  });

  it('lists of jobs and schedules show a placeholder for a stored payload, which cannot be submitted', async () => {
    const { jobs } = await callPatiently(older, 'listJobs', {});
    const payload = jobs[0]?.spec?.handler?.payload;
    expect(payload?.toString()).toContain(`${KNOWN_FIELDS_HEADER}: ValueRef.sha256`);

    const client = new services.ScheduleService(address, credentials.createInsecure());
    const { schedules } = await callPatiently(client, 'listSchedules', {});
    client.close();
    expect(schedules[0]?.spec?.job?.handler?.payload).toEqual(payload);

    const copy = callPatiently(older, 'submitJob', { spec: { handler: { handler: 'resize', payload } } });
    await expect(copy).rejects.toThrow('spec.handler.payload: is the placeholder');
  });

  it('a listed schedule that is sent back with its reference keeps its stored payload', async () => {
    const client = new services.ScheduleService(address, credentials.createInsecure());
    const [listed] = (await callPatiently(client, 'listSchedules', {})).schedules;
    await callPatiently(client, 'setSchedule', { scheduleId: listed!.scheduleId, spec: listed!.spec });
    const [edited] = (await callPatiently(client, 'listSchedules', {})).schedules;
    client.close();
    expect(edited?.spec?.job?.handler?.payloadRef).toMatchObject({ sha256: refOf(PAYLOAD).sha256 });
  });

  it('a list shows placeholders for the payloads of steps and on-failure jobs, but refuses a stored result', () => {
    const view = { values: { find: () => ({}) } };
    const list = (job: object) => showValuesOfJob(view as never, job, { metadata: new Metadata() } as never, true);
    const stored = () => ({ handler: { payloadRef: refOf(PAYLOAD), payload: Buffer.alloc(0) } });
    const step = stored();
    const onFailure = stored();
    list({ spec: { workflow: { steps: [{ job: step }] }, onFailure } });
    for (const { handler } of [step, onFailure]) expect(handler.payload.toString()).toContain('[synod:stored');
    expect(() => list({ attempts: [{ resultRef: refOf(PAYLOAD) }] })).toThrow('ValueRef.sha256');
  });

  it('still lists summaries, and reads a job that only has outputs', async () => {
    const { jobs } = await callPatiently(older, 'listJobs', { view: 'JOB_VIEW_SUMMARY' });
    expect(jobs).toMatchObject([{ jobId, spec: { handler: { payloadRef: null } } }]);
    const { json } = await coordinator.send('POST', '/v1/jobs', { exec: { command: 'make', outputs: ['site'] } });
    await expect(callPatiently(older, 'getJob', { jobId: String(json['jobId']) })).resolves.toBeDefined();
  });
});

it('a gRPC client gets the reference if it names the field in a header, or is this version’s own', async () => {
  const shown = { job: { spec: { handler: { payloadRef: { sha256: refOf(PAYLOAD).sha256, expired: false } } } } };
  for (const known of ['ExecTask.script,ValueRef.sha256', '*']) {
    const metadata = new Metadata();
    metadata.set(KNOWN_FIELDS_HEADER, known);
    expect(await callPatiently(older, 'getJob', { jobId }, { metadata })).toMatchObject(shown);
  }
  const own = connect(services.JobService, address, { insecure: true });
  expect(await callPatiently(own, 'getJob', { jobId })).toMatchObject(shown);
  own.close();
});

it('over HTTP, only the released Python libraries are refused', async () => {
  for (const path of [`/v1/jobs/${jobId}`, '/v1/schedules/yearly']) {
    const get = (agent: string) => coordinator.fetch(path, { headers: { 'user-agent': agent } });
    expect(await get('curl/8')).toMatchObject({ status: 200 });
    expect(await get('synod-python/0.4')).toMatchObject({ status: 200 });
    expect(await get('synod-python/0.3')).toMatchObject(refusedWith(409, 'CLIENT_TOO_OLD'));
    expect(await get('synod-python')).toMatchObject(refusedWith(409, 'CLIENT_TOO_OLD'));
  }
});

it('an inline payload that is too large is refused with the advice that fits the cluster', async () => {
  const job = { handler: { handler: 'resize', payload: Buffer.alloc(PAYLOAD_MAX_BYTES + 1).toString('base64') } };
  const refusalOf = async (at: TestCoordinator) => (await at.send('POST', '/v1/jobs', job)).bytes.toString();
  expect(await refusalOf(coordinator)).toMatch(/upload it with UploadValue/);
  const withoutStore = await site.start('without-store');
  expect(await refusalOf(withoutStore)).toMatch(/start the coordinators with --value-store/);
});

it('every reference to a value that the cluster no longer has is marked as expired', () => {
  const kept = { sha256: 'kept' };
  const gone = () => ({ sha256: 'gone' });
  const job = {
    spec: { handler: { payloadRef: kept }, onFailure: { handler: { payloadRef: gone() } } },
    attempts: [{ resultRef: gone(), outputs: [{ value: gone() }] }],
    journal: { entries: [{ valueRef: gone() }, { children: [{ resultRef: gone() }] }] },
  };
  const view = { values: { find: (sha256: string) => (sha256 === 'kept' ? {} : undefined) } };
  const metadata = new Metadata();
  metadata.set(KNOWN_FIELDS_HEADER, '*');
  showValuesOfJob(view as never, job, { metadata } as never);
  expect(kept).toEqual({ sha256: 'kept', expired: false });
  expect(JSON.stringify(job).match(/"gone","expired":true/g)).toHaveLength(5);
});

it('an older client gets a job whose only references are in its journal, with a placeholder for each', () => {
  const step = { valueRef: { sha256: 'step' }, value: '' };
  const child = { resultRef: { sha256: 'child' }, result: Buffer.alloc(0) };
  const job = { journal: { entries: [step, { children: [child] }] } };
  const view = { values: { find: () => ({}) } };
  showValuesOfJob(view as never, job, { metadata: new Metadata() } as never);
  expect(JSON.parse(step.value)).toContain('upgrade this client');
  expect(child.result.toString()).toBe(step.value);
});
