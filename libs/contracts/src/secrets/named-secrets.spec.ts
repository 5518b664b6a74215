import { CHILD_JOBS_LABEL, SECRET_MASK, SECRETS_LABEL } from '@synod/jobs';
import { ENV_MAX, SECRET_VALUE_MAX_BYTES, SECRETS_MAX } from '@synod/wire';
import type { WireJobSpecInput, WireSetSecretRequest } from '@synod/wire';
import { violatedFields, wireSpec } from '../contracts.spec-support.js';
import { jobSpecFromWire, jobSpecToWire } from '../specs/job-spec.js';
import { secretUpdateFromWire } from './named-secrets.js';

const secrets = { PGPASSWORD: 'cluster:db' };
const read = (input: WireJobSpecInput) => jobSpecFromWire(wireSpec(input));
const readUpdate = (request: Partial<WireSetSecretRequest>) =>
  secretUpdateFromWire({ name: 'db', queues: [], ...request });
const variables = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, index) => [`V${index}`, '']));

describe('a request to set a secret', () => {
  it('keeps its value as it is, and sorts its queues', () => {
    expect(readUpdate({ value: ' a\r\n', queues: ['b', 'a', 'b'] })).toEqual({
      name: 'db',
      value: ' a\r\n',
      queues: ['a', 'b'],
    });
  });

  it.each<[string, Partial<WireSetSecretRequest>, string]>([
    ['neither a value nor queues', {}, 'value'],
    ['an empty value', { value: '', queues: ['etl'] }, 'value'],
    ['a NUL byte', { value: 'a\0b' }, 'value'],
    ['the mask as its value', { value: SECRET_MASK }, 'value'],
    ['too many bytes', { value: 'é'.repeat(SECRET_VALUE_MAX_BYTES / 2 + 1) }, 'value'],
    ['an empty queue name', { value: 'a', queues: [''] }, 'queues[0]'],
    ['the prefix in its name', { name: 'cluster:db', value: 'a' }, 'name'],
  ])('is refused with %s', (_, request, field) => {
    expect(violatedFields(() => readUpdate(request))).toEqual([field]);
  });
});

describe('a job with a named secret', () => {
  it('needs an agent that masks it, but no directory of secrets', () => {
    const spec = read({ exec: { command: 'true', secrets } });
    expect([spec.workerLabels, jobSpecToWire(spec).workerLabels]).toEqual([{ [CHILD_JOBS_LABEL]: '' }, {}]);
    const withFile = read({ exec: { command: 'true', secrets: { ...secrets, B: 'file' } } });
    expect(withFile.workerLabels).toHaveProperty([SECRETS_LABEL]);
  });

  it.each([
    ['no name', { secrets: { A: 'cluster:' } }],
    ['more variables than a worker accepts', { secrets, env: variables(ENV_MAX) }],
    [
      'more marked variables than a worker accepts',
      { secrets, env: variables(SECRETS_MAX), secretEnv: Object.keys(variables(SECRETS_MAX)) },
    ],
  ])('is refused with %s', (_, exec) => {
    const fields = violatedFields(() => read({ exec: { command: 'true', ...exec } }));
    expect(fields).toEqual([expect.stringContaining('spec.exec.secrets')]);
  });

  it.each([
    ['etl', secrets],
    ['', undefined],
  ])('passes it on to the on-failure job of its workflow only within its queue ("%s")', (queue, inherited) => {
    const job = { exec: { command: 'true' } };
    const workflow = { secrets, steps: [{ name: 'load', job }] };
    const { onFailure } = read({ queue: 'etl', workflow, onFailure: { ...job, queue } });
    expect(onFailure?.task.kind === 'exec' && onFailure.task.secrets).toEqual(inherited);
  });
});
