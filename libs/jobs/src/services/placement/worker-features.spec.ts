import { WORKFLOW_CORRECTIONS_LEVEL } from '../../model/records/feature-levels.js';
import { aSpec, aWorker, Driver, refused } from '../../testing/machine.spec-support.js';
import type { ExecTask } from '../../model/records/jobs/job.js';
import { featureLabels, neededFeatures } from './worker-features.js';

const task: ExecTask = { kind: 'exec', command: '', args: [], env: {}, cwd: '', stdin: '', user: '', script: 'true' };
const script = aSpec({ task, workerLabels: featureLabels(neededFeatures(task)) });

describe('the features of workers', () => {
  it('are stated at level 9, and decide who gets a script once the level has risen', () => {
    const driver = new Driver();
    driver.raiseLevel(9);
    driver.open(aWorker('old'));
    driver.open(aWorker('new', { labels: featureLabels(['scripts']) }));
    expect(driver.command({ type: 'submitJobs', specs: [script], idempotencyKey: '' })).toEqual(
      refused({ code: 'featureLevelTooLow', needed: WORKFLOW_CORRECTIONS_LEVEL, level: 9 }),
    );
    driver.raiseLevel(WORKFLOW_CORRECTIONS_LEVEL);
    const jobId = driver.submitOne(script);
    const assignments = [driver.proposal(jobId, 'old'), driver.proposal(jobId, 'new')];
    expect(driver.command({ type: 'assignJobs', assignments })).toEqual({
      type: 'jobsAssigned',
      refusals: ['workerUnfit', undefined],
    });
  });

  it('are withdrawn when the worker is rolled back', () => {
    const driver = new Driver();
    driver.raiseLevel();
    driver.open(aWorker('w1', { labels: featureLabels(['scripts']) }));
    driver.open(aWorker('w1', { incarnation: 2 }));
    const assignments = [driver.proposal(driver.submitOne(script), 'w1')];
    expect(driver.command({ type: 'assignJobs', assignments })).toMatchObject({ refusals: ['workerUnfit'] });
  });
});
