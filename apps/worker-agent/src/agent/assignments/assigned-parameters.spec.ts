import type { HttpTask, JobSpec } from '@synod/jobs';
import { assignedSpec } from './assigned-spec.js';

const VALUE = `é "$(x)"\n`;
const inputs = {
  date: '',
  scheduleId: '',
  webhook: null,
  params: [{ name: 'dryRun', type: 'PARAMETER_TYPE_STRING' as const, value: VALUE }],
};
const taskOf = (task: object) => assignedSpec({ task } as JobSpec, { part: null, gpus: [], inputs }).task;

it('a command gets a parameter as a variable, which its own variables cannot replace', () => {
  const task = { kind: 'exec', args: ['$SYNOD_PARAM_DRY_RUN'], env: { SYNOD_PARAM_DRY_RUN: 'own' } };
  expect(taskOf(task)).toEqual({ ...task, env: { SYNOD_PARAM_DRY_RUN: VALUE } });
});

it('a request gets the parameters as JSON: in a header, and in a body unless it has one', () => {
  const request = { kind: 'http', method: 'POST', headers: {}, body: '' };
  const { headers, body } = taskOf(request) as HttpTask;
  expect(headers['synod-params']).toMatch(/^[ -~]+$/);
  expect(JSON.parse(headers['synod-params'] ?? '')).toEqual({ dryRun: VALUE });
  expect(JSON.parse(Buffer.from(body, 'base64').toString())).toEqual({ params: { dryRun: VALUE } });
  expect(taskOf({ ...request, body: 'b3du' })).toMatchObject({ body: 'b3du' });
});
