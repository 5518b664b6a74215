import type { JobSpec } from '@synod/client';
import { exportedFile } from '../write/exported-file.js';
import { parseJobFile } from './job-file.js';

const jobOf = (text: string) => parseJobFile(text, 'jobs.yaml').jobs[0] as JobSpec;

it.each([
  ['wait: {prompt: Apply?, timeout: 60d}', { prompt: 'Apply?', timeoutMs: 60 * 86_400_000 }],
  ['wait: {schedule: orders}', { schedule: 'orders' }],
  ['wait: {schedule: orders, daysBefore: 1, timeout: 1m}', { schedule: 'orders', daysBefore: 1, timeoutMs: 60_000 }],
  ['wait: {}', {}],
  ['wait: ', {}],
])('a lone step with "%s" is a workflow, and survives an export', (text, wait) => {
  const job = jobOf(`jobs:\n  approve:\n    ${text}\n`);
  expect(job.workflow?.steps).toEqual([{ name: 'approve', job: { wait } }]);
  const exported = exportedFile(
    [],
    [{ scheduleId: 'deploy', paused: false, spec: { timing: { everyMs: 60_000 }, job } }],
  );
  expect(parseJobFile(exported ?? '', 'export.yaml').schedules[0]?.spec.job).toEqual(job);
});

it.each([
  ['jobs: {wait: {exec: sleep 1}}', undefined],
  ['jobs: {wait: {exec: sleep 1}, next: {needs: [wait], exec: "true"}}', ['wait', 'next']],
  ['jobs: {wait: {wait: {}}}', ['wait']],
])('a job may be named wait: %s', (text, names) => {
  expect(jobOf(text).workflow?.steps.map(({ name }) => name)).toEqual(names);
});

it.each([
  ['wait: 3d', 'needs a mapping'],
  ['wait: {timout: 3d}', 'timeout'],
  ['wait: {}, exec: "true"', 'exclude each other'],
])('a step with "%s" is refused', (text, message) => {
  expect(() => jobOf(`jobs: {approve: {${text}}}`)).toThrow(message);
});
