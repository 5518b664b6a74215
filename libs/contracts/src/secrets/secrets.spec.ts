import {
  lacksSecrets,
  neededFeatureLevel,
  SECRET_COLUMN,
  SECRET_MASK,
  SECRETS_LABELS,
  withoutSecrets,
} from '@synod/jobs';
import type { JobRecord, JobSpec } from '@synod/jobs';
import { NEEDS_SECRETS_LABEL } from '@synod/wire';
import type { WireJobSpecInput } from '@synod/wire';
import { violatedFields, wireSpec } from '../contracts.spec-support.js';
import { encodeJobRecords } from '../formats/job-blocks.js';
import { decodeJobJson, encodeJobJson } from '../formats/job-json.js';
import { jobToWire } from '../jobs/job-records.js';
import { jobSpecFromWire, jobSpecToWire } from '../specs/job-spec.js';
import { hasMasks, withKeptSecrets } from './kept-secrets.js';

const VALUE = 'hunter2';
const bytes = Buffer.from(VALUE);
const exec = { command: 'true' };
const http = { url: 'http://localhost/', method: 'POST' };
const read = (input: WireJobSpecInput) => jobSpecFromWire(wireSpec(input));
const levelOf = (spec: JobSpec) => neededFeatureLevel({ type: 'submitJobs', specs: [spec], idempotencyKey: '' });
const isFoundStored = (spec: JobSpec) =>
  Buffer.from(encodeJobRecords([jobOf(read({ exec })), jobOf(spec)])).includes(SECRET_COLUMN);

function jobOf(spec: JobSpec): JobRecord {
  return {
    jobId: 'j',
    spec,
    state: 'succeeded',
    revision: 1,
    submittedAtMs: 1,
    finishedAtMs: 2,
    attempts: [],
    cancelRequested: false,
    cancelReason: '',
    lostAttempts: 0,
    drainedAttempts: 0,
    principal: '',
  };
}

describe.each<[string, WireJobSpecInput]>([
  ['variable', { exec: { ...exec, env: { A: VALUE, B: 'plain' }, secretEnv: ['A'] } }],
  ['stdin', { exec: { ...exec, stdin: bytes, secretStdin: true } }],
  ['header', { http: { ...http, headers: { A: VALUE }, secretHeaders: ['A'] } }],
  ['body', { http: { ...http, body: bytes, secretBody: true } }],
  ['payload', { handler: { handler: 'h', payload: bytes, secretPayload: true } }],
  ['payload after a failure', { exec, onFailure: { handler: { handler: 'h', payload: bytes, secretPayload: true } } }],
])('a secret %s', (_, input) => {
  const spec = read(input);
  const shown = wireSpec(jobToWire(jobOf(spec)).spec ?? {});

  it('is not in what readers and outside stores get', () => {
    const stored = encodeJobJson(jobOf(spec));
    expect(Buffer.from(stored).toString()).not.toMatch(new RegExp(`${VALUE}|${btoa(VALUE)}`));
    expect(shown).toEqual(wireSpec(jobSpecToWire(decodeJobJson(stored).spec)));
    expect([spec, decodeJobJson(stored).spec].map(lacksSecrets)).toEqual([false, true]);
  });

  it('is refused as it was shown, unless a schedule has the value', () => {
    expect([shown, wireSpec(input)].map(hasMasks)).toEqual([true, false]);
    expect(violatedFields(() => jobSpecFromWire(withKeptSecrets(shown, read({ exec }))))).toHaveLength(1);
    expect(jobSpecFromWire(withKeptSecrets(shown, spec))).toEqual(spec);
  });

  it('needs feature level 7, and is found in stored bytes', () => {
    expect([levelOf(spec), isFoundStored(spec)]).toEqual([7, true]);
  });
});

describe('secrets', () => {
  it('stay marked when a mask comes back without its mark', () => {
    const kept = read({ exec: { ...exec, env: { A: VALUE }, secretEnv: ['A'] } });
    expect(jobSpecFromWire(withKeptSecrets(wireSpec({ exec: { ...exec, env: { A: SECRET_MASK } } }), kept))).toEqual(
      kept,
    );
  });

  it('are not found in a job that only speaks of them', () => {
    const spec = read({ exec: { command: SECRET_COLUMN, env: { secret: '[' } } });
    expect([levelOf(spec), isFoundStored(spec)]).toEqual([3, false]);
    expect(withoutSecrets(spec)).toBe(spec);
  });

  it('of files need an agent that has some, by a label that readers do not see', () => {
    const spec = read({ exec: { ...exec, secrets: { A: 'db' } }, workerLabels: { [NEEDS_SECRETS_LABEL]: '' } });
    expect([spec.workerLabels, jobSpecToWire(spec).workerLabels]).toEqual([SECRETS_LABELS, {}]);
    expect([levelOf(spec), isFoundStored(spec)]).toEqual([7, false]);
  });

  it.each<[WireJobSpecInput, string]>([
    [{ exec: { ...exec, secrets: { A: '../key' } } }, 'exec.secrets["A"]'],
    [{ exec: { ...exec, secrets: { A: '..' } } }, 'exec.secrets["A"]'],
    [{ exec: { ...exec, secrets: { 'a.b': 'db' } } }, 'exec.secrets["a.b"]'],
    [{ exec: { ...exec, env: { A: '' }, secrets: { A: 'db' } } }, 'exec.secrets["A"]'],
    [{ exec: { ...exec, env: { A: '' }, secretEnv: ['a'] } }, 'exec.secret_env'],
    [{ http: { ...http, headers: { a: '' }, secrets: { A: 'db' } } }, 'http.secrets["A"]'],
    [{ http: { ...http, secrets: { Upgrade: 'db' } } }, 'http.secrets["Upgrade"]'],
  ])('are refused in %j', (input, field) => {
    expect(violatedFields(() => read(input))).toEqual([`spec.${field}`]);
  });
});
