import { parseJobFile } from './job-file.js';

const read = (text: string) => parseJobFile(text, 'f.yaml');
const ENVIRONMENT = 'env: {A: 1, KEY: x}, secretEnv: [KEY], cwd: /srv';
const PARSED = { env: { A: '1', KEY: 'x' }, secretEnv: ['KEY'], cwd: '/srv' };
const STEPS = 'jobs: {a: {exec: a}, b: {exec: b}}';

describe('env and cwd', () => {
  it('beside the steps of a file or a schedule belong to the workflow', () => {
    expect(read(`{${ENVIRONMENT}, ${STEPS}}`).jobs).toMatchObject([{ workflow: PARSED }]);
    const { schedules } = read(
      `schedules: {a: {every: 1h, ${ENVIRONMENT}, ${STEPS}}, b: {every: 1h, job: {${ENVIRONMENT}, ${STEPS}}}}`,
    );
    expect(schedules.map(({ spec }) => spec.job)).toMatchObject([{ workflow: PARSED }, { workflow: PARSED }]);
  });

  it('beside a command belong to that command', () => {
    const { jobs } = read('env: {A: 1}\njobs: {a: {exec: a, env: {A: 2}, cwd: /tmp}, b: {exec: b}}');
    expect(jobs[0]?.workflow?.steps[0]?.job.exec).toMatchObject({ env: { A: '2' }, cwd: '/tmp' });
  });

  it('beside jobs that form no workflow are given to each command, whose own values win', () => {
    const { jobs } = read(`{${ENVIRONMENT}, jobs: [{exec: a}, {exec: b, env: {A: 2}}, {handler: c}]}`);
    expect(jobs).toMatchObject([{ exec: PARSED }, { exec: { ...PARSED, env: { A: '2', KEY: 'x' } } }, { handler: {} }]);
  });

  it('beside jobs reach the on-failure command of a job that runs no command itself', () => {
    const jobs = '[{handler: a, onFailure: {exec: b}}, {http: "http://h/", onFailure: {exec: b, files: [b]}}]';
    expect(read(`{${ENVIRONMENT}, jobs: ${jobs}}`).jobs).toMatchObject([
      { onFailure: { exec: PARSED } },
      { onFailure: { exec: { ...PARSED, cwd: '' } } },
    ]);
  });

  it.each([
    ['{handler: a, env: {A: 1}}', 'only for commands'],
    [`{env: [A], ${STEPS}}`, 'env'],
    [`{secretEnv: A, ${STEPS}}`, 'needs a list of names'],
    ['{env: {A: 1}, schedules: {a: {every: 1h, job: {exec: a}}}}', 'env'],
  ])('are refused in %s', (text, why) => {
    expect(() => read(text)).toThrow(why);
  });
});
