import { inputsOf } from '../services/parameters/run-inputs.js';
import { featureLabels } from '../services/placement/worker-features.js';
import type { ExecTask, JobRecord, JobSpec } from '../model/records/jobs/job.js';
import { SECRETS_LABELS, withoutSecrets } from '../model/records/secrets/secrets.js';
import { AttemptEntry } from '../model/storage/attempt-entry.js';
import { aScheduleSpec, aSpec, Driver } from '../testing/machine.spec-support.js';
import { inheritableTask, withEnvironmentOf } from './on-failure-environment.js';
import { lostEnd } from './lose-attempt.js';

type Settings = Partial<ExecTask>;

const command = (settings: Settings): JobSpec => aSpec({ task: { ...(aSpec().task as ExecTask), ...settings } });
const bundle = (sha256: string) => ({ sha256, paths: [] });
const inherit = (failed: Settings, own: Settings) => withEnvironmentOf(command(failed).task, command(own));
const anySecret = () => true;
const manyVariables = Object.fromEntries(Array.from({ length: 996 }, (_, index) => [`V${index}`, '']));

describe('an on-failure command', () => {
  it.each<[string, Settings, Settings, Settings]>([
    ['prefers its own variables', { env: { A: '1', B: '1' } }, { env: { B: '2' } }, { env: { A: '1', B: '2' } }],
    [
      'replaces a value by a secret file, and a secret file by a value',
      { env: { A: '1' }, secretEnv: ['A'], secrets: { B: 'b', C: 'c' } },
      { env: { B: '2' }, secrets: { A: 'a' } },
      { env: { B: '2' }, secrets: { A: 'a', C: 'c' } },
    ],
    [
      'unpacks its own files last, and each bundle once',
      { files: [bundle('a'), bundle('b')] },
      { files: [bundle('a')] },
      { files: [bundle('b'), bundle('a')] },
    ],
    ['works in the directory of the failed command', { cwd: '/srv' }, {}, { cwd: '/srv' }],
    ['takes no files into its own directory', { files: [bundle('a')] }, { cwd: '/own' }, { cwd: '/own' }],
    ['takes no directory if it has files', { cwd: '/srv' }, { files: [bundle('a')] }, { files: [bundle('a')] }],
    ['takes no directory of another image', { cwd: '/app', image: 'a' }, {}, {}],
    ['takes no directory of another user', { cwd: '/home/db', user: 'db' }, {}, {}],
    ['takes nothing that a worker would refuse', { env: manyVariables }, { env: { A: '1' } }, { env: { A: '1' } }],
  ])('%s', (_, failed, own, wanted) => {
    expect(inherit(failed, own).task).toEqual(command(wanted).task);
  });

  it('hides the secret values that it inherits', () => {
    const spec = inherit({ env: { KEY: 'hunter2' }, secretEnv: ['KEY'] }, {});
    expect(spec.task).toMatchObject({ env: { KEY: 'hunter2' } });
    expect(JSON.stringify(withoutSecrets(spec))).not.toContain('hunter2');
  });

  it('needs a worker that supports the secrets and files that it inherits', () => {
    const { workerLabels } = inherit({ secrets: { A: 'a' }, files: [bundle('a')] }, {});
    expect(workerLabels).toEqual({ ...SECRETS_LABELS, ...featureLabels(['files']) });
  });
});

describe('the directory and the secret files of a failed command', () => {
  const failed = command({ cwd: '/srv', secrets: { A: 'a' }, env: { B: '1' } });
  const withoutHost = command({ env: { B: '1' } }).task;

  it.each<Partial<JobSpec>>([{ workerLabels: { role: 'db' } }, { constraints: ['zone = a'] }])(
    'reach only an on-failure command that is limited to the same workers (%j)',
    (limits) => {
      const job = { spec: { ...failed, ...limits }, attempts: [] };
      expect(inheritableTask(job, aSpec(), anySecret)).toEqual(withoutHost);
      expect(inheritableTask(job, aSpec(limits), anySecret)).toEqual(failed.task);
    },
  );

  it('are inherited whatever features the command needed', () => {
    const spec = { ...failed, workerLabels: { ...SECRETS_LABELS, ...featureLabels(['files', 'params']) } };
    expect(inheritableTask({ spec, attempts: [] }, aSpec(), anySecret)).toEqual(failed.task);
  });

  it('are not inherited if the worker could not start the command', () => {
    const attempt = new AttemptEntry(1, { generation: 0, counter: 1 }, 'w1', 1, 0);
    attempt.close({ ...lostEnd('working directory /srv does not exist'), outcome: 'failed', exitCode: 126 }, 1);
    expect(inheritableTask({ spec: failed, attempts: [attempt] }, aSpec(), anySecret)).toEqual(withoutHost);
  });
});

describe('the on-failure job of a run that was created at feature level 12', () => {
  function afterFailureAt(level: number): JobRecord {
    const driver = new Driver();
    driver.raiseLevel(12);
    const job = { ...command({ env: { TEAM: 'billing' } }), scheduleToStartTimeoutMs: 10, onFailure: aSpec() };
    driver.command({ type: 'setSchedule', scheduleId: 's', spec: aScheduleSpec({ job }), paused: true });
    const revision = driver.machine.schedule('s')?.revision ?? 0;
    const times = { nominalMs: [7], dates: ['1970-01-01'] };
    driver.command({ type: 'backfillSchedule', scheduleId: 's', revision, overlap: 'allowAll', ...times });
    driver.raiseLevel(level);
    driver.nowMs += 1_000;
    const events = driver.eventsOf(() => driver.command({ type: 'advanceTime' }));
    return driver.job(events.flatMap((event) => (event.type === 'jobSubmitted' ? event.jobId : []))[0] ?? '');
  }

  it('gets the schedule, the time and the variables at level 13, and is no run of the schedule', () => {
    const job = afterFailureAt(13);
    expect(inputsOf(job)).toEqual({ schedule: { scheduleId: 's', nominalMs: 7 }, date: '1970-01-01' });
    expect(job.spec.task).toHaveProperty('env.TEAM', 'billing');
    expect(job.firing).toBeUndefined();
  });

  it('gets only the date at level 12, so that older logs replay as before', () => {
    const job = afterFailureAt(12);
    expect(inputsOf(job)).toEqual({ date: '1970-01-01' });
    expect(job.spec.task).not.toHaveProperty('env.TEAM');
  });
});
