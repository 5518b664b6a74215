import { SECRETS_LABEL, stepsOf, withoutSecrets } from '@synod/jobs';
import type { ExecTask } from '@synod/jobs';
import { loadWire } from '@synod/wire';
import type { WireExecTaskInput, WireJobSpecInput, WireWorkflowTaskInput } from '@synod/wire';
import { jobSpecFromWire } from '../specs/job-spec.js';

const codec = loadWire().messages.JobSpec;
const run = (exec: WireExecTaskInput = {}): WireJobSpecInput => ({ exec: { command: 'true', ...exec } });

function read(environment: WireWorkflowTaskInput, ...jobs: WireJobSpecInput[]) {
  const steps = jobs.map((job, at) => ({ name: `s${at}`, job }));
  return jobSpecFromWire(codec.deserialize(codec.serialize({ workflow: { ...environment, steps } })));
}

const tasksOf = (spec: ReturnType<typeof read>) => stepsOf(spec).map(({ job }) => job.task);

describe('the environment of a workflow', () => {
  it('is inherited by commands and scripts, whose own values win', () => {
    const spec = read(
      { env: { A: '1', B: '2' }, cwd: '/srv' },
      run(),
      { exec: { script: 'true', env: { B: '', C: '3' }, cwd: '/tmp' } },
      { handler: { handler: 'mail' } },
    );
    expect(tasksOf(spec)).toMatchObject([
      { env: { A: '1', B: '2' }, cwd: '/srv' },
      { env: { A: '1', B: '', C: '3' }, cwd: '/tmp' },
      { kind: 'handler' },
    ]);
  });

  it.each([
    ['the workflow marks it', { secretEnv: ['KEY'] }, run()],
    ['a step has its own value for it', { secretEnv: ['KEY'] }, run({ env: { KEY: 'hunter3' } })],
    ['only one step marks it', {}, run({ secretEnv: ['KEY'] })],
  ])('keeps a value secret in all steps if %s', (_case, marks, job) => {
    const spec = read({ env: { KEY: 'hunter2' }, ...marks }, run(), job);
    expect(JSON.stringify(spec)).toContain('hunter2');
    expect(JSON.stringify(withoutSecrets(spec))).not.toContain('hunter');
  });

  it('lets a step replace a value by a secret file, and a secret file by a value', () => {
    const environment = { env: { A: '1' }, secretEnv: ['A'], secrets: { B: 'b-file' } };
    const [step] = stepsOf(read(environment, run({ env: { B: '2' }, secrets: { A: 'a-file' } })));
    expect(step?.job.task).toEqual(expect.objectContaining({ env: { B: '2' }, secrets: { A: 'a-file' } }));
  });

  it('sends steps that inherit a secret file only to agents with secrets', () => {
    expect(stepsOf(read({ secrets: { B: 'b-file' } }, run()))[0]?.job.workerLabels).toHaveProperty([SECRETS_LABEL]);
  });

  it.each<[string, WireWorkflowTaskInput]>([
    ['workflow.cwd', { cwd: 'srv' }],
    ['workflow.env', { env: { 'A=B': '1' } }],
    ['workflow.env', { env: { A: '[synod:secret]' } }],
    ['workflow.secret_env', { env: { A: '1' }, secretEnv: ['B'] }],
    ['in each of 100 steps', { env: { A: 'x'.repeat(100_000) } }],
  ])('is refused with %s', (why, environment) => {
    expect(() => read(environment, ...Array.from({ length: 100 }, () => run()))).toThrow(why);
  });
});

it('steps share the variables and the paths that they inherit, instead of copying them', () => {
  const inherited = { env: { A: '1' }, files: [{ sha256: 'a'.repeat(64), paths: ['data'] }] };
  const [first, second] = tasksOf(read(inherited, run(), run({ secretEnv: ['A'] }))) as ExecTask[];
  expect(first).toMatchObject(inherited);
  expect(second?.env).toBe(first?.env);
  expect(second?.files?.[0]).toBe(first?.files?.[0]);
});
