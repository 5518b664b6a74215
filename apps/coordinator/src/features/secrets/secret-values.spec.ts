import { jobSpecFromWire } from '@synod/contracts';
import type { JobSpec, NamedSecret } from '@synod/jobs';
import { loadWire } from '@synod/wire';
import type { WireJobSpecInput } from '@synod/wire';
import { withSecretValues } from './secret-values.js';

const DB: NamedSecret = {
  name: 'db',
  order: 1,
  revision: 1,
  queues: ['etl'],
  encrypted: { keyFingerprint: 'key1', ciphertext: 'sealed' },
  updatedAtMs: 1,
  updatedBy: '',
};

function specOf(input: WireJobSpecInput): JobSpec {
  const { serialize, deserialize } = loadWire().messages.JobSpec;
  return jobSpecFromWire(deserialize(serialize({ queue: 'etl', ...input })));
}

function forWorker(spec: JobSpec): JobSpec {
  const secrets = { get: (name: string) => (name === 'db' ? DB : undefined) };
  return withSecretValues(spec, secrets, { decrypt: (name) => `value of ${name}` });
}

describe('the spec that a worker gets', () => {
  it('has a named secret as a marked variable, and still refers to its secret files', () => {
    const exec = { command: 'true', env: { Z: '1' }, secretEnv: ['Z'], secrets: { A: 'cluster:db', B: 'file' } };
    const { task } = forWorker(specOf({ exec }));
    expect(task).toMatchObject({ env: { A: 'value of db', Z: '1' }, secretEnv: ['A', 'Z'] });
    expect(task).toHaveProperty('secrets', { B: 'file' });
  });

  it('is the stored spec itself if that has no named secret', () => {
    const spec = specOf({ exec: { command: 'true', secrets: { B: 'file' } } });
    expect(forWorker(spec)).toBe(spec);
  });

  it.each([
    ['web', 'db', 'is not granted to the queue web'],
    ['etl', 'gone', 'was deleted'],
  ])('is not built in the queue %s for the secret %s, even though it was assigned', (queue, name, reason) => {
    const spec = specOf({ queue, exec: { command: 'true', secrets: { A: `cluster:${name}` } } });
    expect(() => forWorker(spec)).toThrow(reason);
  });
});
