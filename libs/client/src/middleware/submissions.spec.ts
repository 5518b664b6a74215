import type { SynodClient } from '../client.js';
import { clientError } from '../errors.js';
import { Submitter } from '../submit/submitter.js';
import { TestClient } from '../testing.js';
import type { JobSpec } from '../types.js';
import { collectWarnings } from '../values/warnings.spec-support.js';
import { defineHandler } from '../worker/handlers/define-handler.js';
import { submitWithMiddleware, type SubmitMiddleware } from './submissions.js';

const warnings = collectWarnings();
const echo = defineHandler('echo');

const addTenant: SubmitMiddleware = (submission, next) => {
  submission.addOptionalLabels({ tenant: 'acme' });
  return next();
};

function clientWith(...submitMiddleware: SubmitMiddleware[]): TestClient {
  return new TestClient({ handlers: [echo.handler(({ payload }) => payload)], submitMiddleware });
}

describe('middleware around submissions', () => {
  it.each<[string, (client: SynodClient) => Promise<unknown>]>([
    ['submit', (client) => client.submit(echo.job())],
    ['run', (client) => client.run(echo.job())],
    ['submitMany', (client) => client.submitMany([echo.job()])],
    ['submitBatch', (client) => client.submitBatch([echo.job()])],
    ['a submitter', (client) => client.submitter().submit(echo.job())],
  ])('runs once for %s', async (_, submit) => {
    const counted = jest.fn(addTenant);
    const client = clientWith(counted);
    await submit(client);
    expect(counted).toHaveBeenCalledTimes(1);
    expect((await client.get('j1')).spec.labels).toEqual({ tenant: 'acme' });
  });

  it('works on copies, so the caller can reuse its objects at once', async () => {
    const client = clientWith((submission, next) => Promise.resolve().then(() => addTenant(submission, next)));
    const spec = { handler: { handler: 'echo', json: { id: 1 } } };
    const running = client.run(spec);
    spec.handler.json.id = 2;
    await expect(running).resolves.toEqual({ id: 1 });
    expect(spec).not.toHaveProperty('labels');
  });

  it("adds optional labels to an onFailure job too, and never in place of a job's own", async () => {
    const client = clientWith(addTenant);
    const { jobId } = await client.submit(echo.job(1, { labels: { tenant: 'own' }, onFailure: echo.job() }));
    const { spec } = await client.get(jobId);
    expect([spec.labels, spec.onFailure?.labels]).toEqual([{ tenant: 'own' }, { tenant: 'acme' }]);
  });

  it('leaves out an optional label that has no room, and warns', async () => {
    const labels = Object.fromEntries(Array.from({ length: 64 }, (_, index) => [`l${index}`, '']));
    const client = clientWith(addTenant);
    const { jobId } = await client.submit(echo.job(1, { labels }));
    expect((await client.get(jobId)).spec.labels).toEqual(labels);
    expect(warnings).toEqual([expect.stringContaining('SYNOD_LABEL_DROPPED')]);
  });

  it('submits again without the optional labels if they have made the jobs too large, and warns', async () => {
    const sent: unknown[] = [];
    async function send(jobs: readonly JobSpec[]): Promise<string[]> {
      sent.push(jobs.map(({ labels }) => labels));
      if (sent.length === 1) throw clientError('invalidArgument', 'too large', { reason: 'REQUEST_TOO_LARGE' });
      return ['j1', 'j2'];
    }
    const specs = [echo.job(), echo.job(1, { labels: { tenant: 'own' } })];
    await expect(submitWithMiddleware([addTenant], { specs, send, jobIdsOf: (ids) => ids })).resolves.toHaveLength(2);
    expect(sent).toEqual([
      [{ tenant: 'acme' }, { tenant: 'own' }],
      [{}, { tenant: 'own' }],
    ]);
    expect(warnings).toEqual([expect.stringContaining('SYNOD_LABEL_DROPPED')]);
  });

  it.each<[string, SubmitMiddleware, string]>([
    ['throws', () => Promise.reject(new Error('no tenant')), 'no tenant'],
    ['makes up ids', () => Promise.resolve(['j7']), 'without calling next()'],
    ['removes a job', (submission, next) => Promise.resolve(submission.jobs.pop()).then(next), 'add or remove'],
  ])('submits nothing and rejects if it %s', async (_, middleware, message) => {
    const client = clientWith(middleware);
    await expect(client.submit(echo.job())).rejects.toThrow(message);
    expect(await client.list().next()).toMatchObject({ done: true });
  });

  it("can't hide that a submission was refused", async () => {
    const client = clientWith((_, next) => next().catch(() => []));
    await expect(client.submit({ priority: 1 } as never)).rejects.toMatchObject({ code: 'invalidArgument' });
  });

  it('holds up room and close of a submitter while it has jobs', async () => {
    let refuse = (_: Error): void => undefined;
    const waiting: SubmitMiddleware = () => new Promise((_, reject) => (refuse = reject));
    const submitter = new Submitter({ outage: () => ({}) } as never, { maxPendingJobs: 2 }, [waiting]);
    const submitted = submitter.submit(echo.job());
    const done = jest.fn();
    const waits = [submitter.room().then(done), submitter.close().then(done)];
    await new Promise(setImmediate);
    expect(done).not.toHaveBeenCalled();
    refuse(new Error('refused'));
    await expect(submitted).rejects.toThrow('refused');
    await Promise.all(waits);
  });
});
