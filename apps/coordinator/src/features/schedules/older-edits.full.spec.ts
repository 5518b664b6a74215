import { Metadata } from '@grpc/grpc-js';
import { connect, knownFieldsMetadata } from '@synod/rpc';
import { addedFieldsOf, services } from '@synod/wire';
import type { ScheduleServiceClient, WireJobSpecInput } from '@synod/wire';
import { callPatiently } from '../../testing/calls.spec-support.js';
import { HttpBench } from '../../testing/http.spec-support.js';

const SCRIPT = { exec: { script: 'true' } };
const FETCH = { exec: { command: 'true', fetch: [{ url: 'https://files.example/a', sha256: 'ab'.repeat(32) }] } };
const CONTAINER = { exec: { command: 'true', image: 'a', mounts: [{ source: '/a', target: '/a' }] } };
const COMMAND = { exec: { command: 'true' } };
const TOO_OLD = { status: 'FAILED_PRECONDITION', reason: 'CLIENT_TOO_OLD' };

describe('replacing a schedule that has fields added after the first 0.2 release', () => {
  let bench: HttpBench;
  let client: ScheduleServiceClient;

  beforeAll(async () => {
    bench = await HttpBench.start();
    client = connect(services.ScheduleService, bench.address, { insecure: true });
  });

  afterAll(async () => {
    client.close();
    await bench.stop();
  });

  /** Sets a schedule. Without metadata, the call is like that of a client of the first 0.2 release. */
  const set = (scheduleId: string, job: WireJobSpecInput, metadata = new Metadata(), cron = '@yearly') =>
    callPatiently(client, 'setSchedule', { scheduleId, spec: { cron, job } }, { metadata });
  const revisionOf = async (scheduleId: string) =>
    (await callPatiently(client, 'getSchedule', { scheduleId })).schedule?.revision;
  const workflowOf = (job: WireJobSpecInput) => ({ workflow: { steps: [{ name: 'a', job }] } });

  it.each([
    ['job', SCRIPT, COMMAND],
    ['fetch', FETCH, COMMAND],
    ['image', CONTAINER, COMMAND],
    ['inherited-image', { workflow: { ...workflowOf(COMMAND).workflow, image: 'a' } }, workflowOf(COMMAND)],
    ['step', workflowOf(SCRIPT), workflowOf(COMMAND)],
    ['yesterday', workflowOf({ wait: { schedule: 'yesterday', daysBefore: 1 } }), workflowOf(COMMAND)],
    ['on-failure', { ...COMMAND, onFailure: SCRIPT }, { ...COMMAND, onFailure: COMMAND }],
  ])('an older client can’t drop one, and a current client can: %s', async (id, withField, without) => {
    const { revision } = await set(id, withField);
    await expect(set(id, without)).rejects.toMatchObject(TOO_OLD);
    expect(await revisionOf(id)).toBe(revision);
    expect(await set(id, without, knownFieldsMetadata('ScheduleSpec'))).toMatchObject({ change: 'updated' });
  });

  it('an older client can’t drop a webhook', async () => {
    const spec = { cron: '@yearly', job: COMMAND, webhook: { verify: 'token' } };
    expect(await bench.call('PUT', '/v1/schedules/hooked', { spec })).toMatchObject({ status: 200 });
    await expect(set('hooked', COMMAND)).rejects.toMatchObject(TOO_OLD);
  });

  it.each([{ verify: 'stripe' }, { verify: 'token', onSkip: 'refuse' }])(
    'the older Python library can’t drop what is new in the webhook %j',
    async (webhook) => {
      await bench.call('PUT', '/v1/schedules/newer', { spec: { job: COMMAND, webhook } });
      const spec = { job: COMMAND, webhook: { verify: 'token' } };
      const answer = await bench.call('PUT', '/v1/schedules/newer', { spec }, { 'user-agent': 'synod-python' });
      expect(answer).toMatchObject({ json: { code: 'CLIENT_TOO_OLD' } });
    },
  );

  it('a client that knows only other new fields can’t drop one either', async () => {
    await set('between', SCRIPT);
    const metadata = new Metadata();
    metadata.set('synod-known-fields', 'Step.somethingElse');
    await expect(set('between', COMMAND, metadata)).rejects.toMatchObject(TOO_OLD);
  });

  it('an older client can’t drop the parameters of a schedule', async () => {
    const spec = { cron: '@yearly', job: COMMAND, params: [{ name: 'region', default: 'eu' }] };
    await callPatiently(client, 'setSchedule', { scheduleId: 'params', spec });
    await expect(set('params', COMMAND)).rejects.toMatchObject(TOO_OLD);
  });

  it('neither an older client nor the older Python library can drop keepRuns, and its default hinders neither', async () => {
    const spec = { cron: '@yearly', job: COMMAND };
    const put = (keepRuns: number) => bench.call('PUT', '/v1/schedules/keeping', { spec: { ...spec, keepRuns } });
    const putFromPython = () => bench.call('PUT', '/v1/schedules/keeping', { spec }, { 'user-agent': 'synod-python' });
    await put(0);
    await expect(set('keeping', COMMAND)).rejects.toMatchObject(TOO_OLD);
    expect(await putFromPython()).toMatchObject({ json: { code: 'CLIENT_TOO_OLD' } });
    await put(100);
    expect(await set('keeping', COMMAND)).toMatchObject({ change: 'unchanged' });
    expect(await putFromPython()).toMatchObject({ json: { change: 'unchanged' } });
    expect(await put(10_001)).toMatchObject({ status: 400 });
  });

  it('an older client can’t drop skipIfPending and maxRuns by upserting a job scheduler', async () => {
    const job = { handler: { handler: 'bullmq:mail' } };
    await bench.call('PUT', '/v1/schedules/pending', {
      spec: { cron: '@yearly', overlap: 'skipIfPending', maxRuns: 3, job },
    });
    const spec = { cron: '@yearly', overlap: 'OVERLAP_POLICY_BUFFER_ONE', job } as const;
    await expect(callPatiently(client, 'setSchedule', { scheduleId: 'pending', spec })).rejects.toMatchObject(TOO_OLD);
  });

  it('neither an older client nor the older Python library can drop the poll of a step', async () => {
    await set('polling', workflowOf({ ...COMMAND, poll: {} }));
    await expect(set('polling', workflowOf(COMMAND))).rejects.toMatchObject(TOO_OLD);
    const spec = { cron: '@yearly', job: workflowOf(COMMAND) };
    const answer = await bench.call('PUT', '/v1/schedules/polling', { spec }, { 'user-agent': 'synod-python' });
    expect(answer).toMatchObject({ json: { code: 'CLIENT_TOO_OLD' } });
  });

  it('no older client or Python library can drop the time for cleaning up', async () => {
    const job = { handler: { handler: 'book' } };
    await set('cleaning', { ...job, cleanUpTimeoutMs: 60_000 });
    await expect(set('cleaning', job)).rejects.toMatchObject(TOO_OLD);
    const putFrom = (userAgent: string) =>
      bench.call('PUT', '/v1/schedules/cleaning', { spec: { cron: '@yearly', job } }, { 'user-agent': userAgent });
    expect(await putFrom('synod-python')).toMatchObject({ json: { code: 'CLIENT_TOO_OLD' } });
    expect(await putFrom('synod-python/0.3')).toMatchObject({ json: { code: 'CLIENT_TOO_OLD' } });
    expect(await putFrom('synod-python/0.4')).toMatchObject({ status: 200 });
  });

  it('the Python library of 0.3 can’t turn a range of days into one day', async () => {
    const wait = { schedule: 'week', daysBefore: 1 };
    await set('week', workflowOf({ wait: { ...wait, throughDaysBefore: 7 } }));
    const spec = { cron: '@yearly', job: workflowOf({ wait }) };
    const putFrom = (userAgent: string) =>
      bench.call('PUT', '/v1/schedules/week', { spec }, { 'user-agent': userAgent });
    expect(await putFrom('synod-python/0.3')).toMatchObject({ json: { code: 'CLIENT_TOO_OLD' } });
    expect(await putFrom('synod-python/0.4')).toMatchObject({ status: 200 });
  });

  it('neither an older client nor the older Python library can drop onDayOff, and its default hinders neither', async () => {
    await bench.call('PUT', '/v1/workdays/de', { spec: {} });
    const spec = { cron: '@yearly', workdays: 'de', job: COMMAND };
    const put = (onDayOff: string) => bench.call('PUT', '/v1/schedules/moving', { spec: { ...spec, onDayOff } });
    const putFromPython = () => bench.call('PUT', '/v1/schedules/moving', { spec }, { 'user-agent': 'synod-python' });
    await put('next');
    await expect(callPatiently(client, 'setSchedule', { scheduleId: 'moving', spec })).rejects.toMatchObject(TOO_OLD);
    expect(await putFromPython()).toMatchObject({ json: { code: 'CLIENT_TOO_OLD' } });
    await put('skip');
    expect(await putFromPython()).toMatchObject({ json: { change: 'unchanged' } });
  });

  it('a client that sends them back needs no header', async () => {
    await set('kept', SCRIPT);
    expect(await set('kept', SCRIPT, new Metadata(), '@monthly')).toMatchObject({ change: 'updated' });
  });

  it('an HTTP request removes them', async () => {
    await set('http', SCRIPT);
    const answer = await bench.call('PUT', '/v1/schedules/http', { spec: { cron: '@yearly', job: COMMAND } });
    expect(answer).toMatchObject({ status: 200, json: { change: 'updated' } });
  });

  it('an older client still replaces a schedule that has none', async () => {
    await set('plain', workflowOf(COMMAND), knownFieldsMetadata('ScheduleSpec'));
    expect(await set('plain', COMMAND)).toMatchObject({ change: 'updated' });
  });
});

it('a notification has no new field, which would need the same protection from older clients as a schedule', () => {
  expect(addedFieldsOf('SetNotificationRequest')).toEqual([]);
});

it('working days have only their first fields, because a later one would need the same protection', () => {
  expect(addedFieldsOf('WorkdaysSpec')).toEqual(['WorkdaysSpec.also', 'WorkdaysSpec.except', 'WorkdaysSpec.weekdays']);
});
