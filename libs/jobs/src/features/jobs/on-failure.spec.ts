import { aSpec } from '../../testing/machine.spec-support.js';
import { aStep, aWorkflow, WorkflowDriver } from '../workflows/workflows.spec-support.js';
import type { InnerSpec, Task } from './job.js';

const EXEC: Task = { kind: 'exec', command: 'true', args: [], env: {}, cwd: '', stdin: '', user: '' };
const HTTP: Task = {
  kind: 'http',
  method: 'GET',
  url: 'https://example.org/',
  headers: {},
  body: '',
  expectedStatuses: [{ from: 200, to: 299 }],
  requestTimeoutMs: 1_000,
  maxRedirects: 0,
};

/** Fails a workflow whose `onFailure` job is a workflow too. Returns the failed job's id and the new steps' specs. */
function failed(level: number) {
  const driver = new WorkflowDriver({}, level);
  const steps = [EXEC, HTTP].map((task) => aStep(task.kind, {}, { job: aSpec({ task }) as InnerSpec }));
  const onFailure = aSpec({ ...aWorkflow(...steps), queue: 'alarms' });
  const jobId = driver.submitOne({ ...aWorkflow(aStep('load')), onFailure });
  driver.run(jobId, 0, 'failed');
  const [follower] = driver.machine.listJobs({ states: [], queue: 'alarms' }, undefined, 1);
  return { jobId, specs: [0, 1].map((index) => driver.job(driver.part(follower?.jobId ?? '', index)).spec) };
}

describe('an onFailure job that is a workflow', () => {
  it('gives each step the id of the failed job', () => {
    const { jobId, specs } = failed(10);
    expect(specs).toMatchObject([
      { labels: { 'synod.failed-job': jobId }, task: { env: { SYNOD_FAILED_JOB_ID: jobId } } },
      { labels: { 'synod.failed-job': jobId }, task: { headers: { 'Synod-Failed-Job-Id': jobId } } },
    ]);
  });

  it('gives its steps only the label at feature level 9', () => {
    const { jobId, specs } = failed(9);
    expect(specs.map(({ task }) => task)).toEqual([EXEC, HTTP]);
    expect(specs[0]?.labels).toEqual({ 'synod.failed-job': jobId });
  });
});
