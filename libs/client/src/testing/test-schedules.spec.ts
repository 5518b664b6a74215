import { resultOf } from '../jobs/job-result.js';
import { TestClient } from '../testing.js';
import { defineHandler } from '../worker/handlers/define-handler.js';

const report = defineHandler('report');
const handlers = [report.handler(({ scheduleId, date, params }) => ({ scheduleId, date, params }))];

describe('a test client with schedules', () => {
  it('records them, and runs nothing by itself', async () => {
    const { schedules, bulk } = new TestClient({ handlers });
    const definition = { cron: '0 6 * * *', timeZone: 'Europe/Berlin', job: report.job() };
    await expect(schedules.set('daily', definition)).resolves.toEqual({ revision: 1, change: 'created' });
    await expect(schedules.set('daily', definition)).resolves.toEqual({ revision: 1, change: 'unchanged' });
    await expect(schedules.set('daily', definition, { ifRevision: 0 })).rejects.toMatchObject({ code: 'aborted' });
    await expect(schedules.set('daily', { ...definition, cron: '@daily' })).resolves.toMatchObject({ revision: 2 });
    await schedules.pause('daily');
    expect((await schedules.list().next()).value).toMatchObject({
      scheduleId: 'daily',
      paused: true,
      spec: { timing: { cron: '@daily', timeZone: 'Europe/Berlin' }, job: { handler: { handler: 'report' } } },
    });
    await expect(schedules.preview('daily')).rejects.toMatchObject({ code: 'unimplemented' });
    await expect(schedules.backfill('daily', { from: '2026-01-01' })).rejects.toMatchObject({ code: 'unimplemented' });
    await schedules.delete('daily');
    await expect(schedules.get('daily')).rejects.toMatchObject({ code: 'notFound' });
    expect(await bulk.count()).toMatchObject({ total: 0 });
  });

  it('runs a triggered job with its date and parameters', async () => {
    const client = new TestClient({ handlers });
    await client.schedules.set('stored', { job: report.job(), params: [{ name: 'region' }] });
    const options = { date: '2026-12-20', params: { region: 'eu' }, idempotencyKey: 'k' };
    const { jobId = '' } = await client.schedules.trigger('stored', options);
    expect(resultOf(await client.wait(jobId))).toEqual({
      scheduleId: 'stored',
      date: '2026-12-20',
      params: { region: 'eu' },
    });
    await expect(client.schedules.trigger('stored', options)).resolves.toMatchObject({ jobId, replayed: true });
  });
});
