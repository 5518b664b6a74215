import type { JobRecord, JobSpec, RetryJob } from '@synod/jobs';
import { aSpec } from '../../testing/basics.spec-support.js';
import { anArray } from '../../testing/workflows.spec-support.js';
import { retryOfCorrectedRun } from './corrected-run.js';

const OPTIONS = { keepResults: false };

const calling = (payload: string) => aSpec({ task: { kind: 'handler', handler: 'work', payload } });
const inRegion = (value: string, spec: JobSpec): JobSpec => ({
  ...spec,
  inputs: { params: [{ name: 'region', type: 'string', value }] },
});

function runOf(spec: JobSpec, more: object = {}): JobRecord {
  return { jobId: 'j', state: 'failed', spec, firing: { scheduleId: 'nightly' }, ...more } as unknown as JobRecord;
}

function retryWith(corrected: JobSpec): RetryJob {
  return { type: 'retryJob', jobId: 'j', ifRevision: 1, corrected };
}

it.each([
  ['keeps its journal if only its priority changes', { ...calling('YQ=='), priority: 5 }, undefined],
  ['starts afresh with another payload', calling('Yg=='), true],
  ['starts afresh with other parameters', inRegion('us', calling('YQ==')), true],
])('a corrected handler %s', (_, corrected, fresh) => {
  expect(retryOfCorrectedRun(runOf(calling('YQ==')), retryWith(corrected), OPTIONS).fresh).toBe(fresh);
});

it('an array keeps the tasks that succeeded with other parameters only if asked to', () => {
  const array = aSpec(anArray(2));
  const run = runOf(inRegion('eu', array), { parts: { size: 2, states: ['sf'] } });
  const command = retryWith(inRegion('us', array));
  expect(() => retryOfCorrectedRun(run, command, OPTIONS)).toThrow('--keep-results');
  expect(retryOfCorrectedRun(run, command, { ...OPTIONS, keepResults: true })).toMatchObject(command);
});

it('an array cannot be corrected with another size', () => {
  const command = retryWith(aSpec(anArray(3)));
  expect(() => retryOfCorrectedRun(runOf(aSpec(anArray(2))), command, OPTIONS)).toThrow('same array size');
});
