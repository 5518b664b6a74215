import type { ScheduleSpec } from '../api/types.js';
import { formOf, specOf } from './schedule-form.js';

const scheduleOf = (exec: object) => ({ job: { exec } }) as ScheduleSpec;

/** Returns the task that the editor saves after `text` is typed over the task `exec`. */
function saved(text: string, exec?: object): unknown {
  const before = exec && scheduleOf(exec);
  return (specOf({ ...formOf(before), task: text }, before) as ScheduleSpec).job?.exec;
}

describe('the editor of a schedule', () => {
  it('saves one line as a shell command, and several lines or #! as a script', () => {
    expect(saved('a')).toEqual({ command: 'sh', args: ['-c', 'a'] });
    expect(saved('a\nb')).toMatchObject({ command: '', script: 'a\nb' });
    expect(saved('#!/bin/bash\na', { command: 'sh', args: ['-c', 'a\nb'] })).toMatchObject({ command: '', args: [] });
  });

  it('keeps a schedule on request, and lets a new one overlap unless another policy is chosen', () => {
    const before = {
      ...scheduleOf({ command: 'a', args: [] }),
      timing: { onRequest: true },
      overlap: 'skip',
    } as ScheduleSpec;
    expect(specOf(formOf(before), before)).toMatchObject({ timing: { onRequest: true }, overlap: 'skip' });
    expect(specOf({ ...formOf(undefined), by: 'request' }, undefined)).toMatchObject({ overlap: 'allowAll' });
    expect(specOf(formOf(undefined), undefined)).toMatchObject({ overlap: 'skip' });
  });

  it('keeps a script a script, and a shell command of several lines a shell command', () => {
    const script = { command: '', script: 'a\nb', args: ['eu'] };
    expect(formOf(scheduleOf(script)).task).toBe('a\nb');
    expect(saved('c', script)).toEqual({ ...script, script: 'c' });
    expect(saved('a\nc', { command: 'sh', args: ['-c', 'a\nb'] })).toEqual({ command: 'sh', args: ['-c', 'a\nc'] });
  });
});

it.each([{ onRequest: true }, { interval: { everyMs: '60000', offsetMs: '0' } }])(
  'an edit of a schedule with the timing %j keeps its parameters and its number of kept runs',
  (timing) => {
    const params = [{ name: 'region', default: 'eu' }];
    const before = {
      timing,
      params,
      keepRuns: 0,
      job: { exec: { command: 'true', args: [] } },
    } as unknown as ScheduleSpec;
    expect(specOf(formOf(before), before)).toMatchObject({ params, keepRuns: 0 });
  },
);

it.each(['cron', 'request'])('the editor keeps and removes the description of a schedule (%s)', (by) => {
  const before = { ...scheduleOf({ command: 'a', args: [] }), description: '每晚\n汇总\n' };
  const form = { ...formOf(before), by };
  expect(specOf(form, before)).toMatchObject({ description: before.description });
  expect(specOf({ ...form, description: ' ' }, before)).toHaveProperty('description', undefined);
});
