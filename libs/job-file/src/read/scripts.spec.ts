import { stringify } from 'yaml';
import { taskFields } from '../write/exported-tasks.js';
import { parseJobFile } from './job-file.js';

const parse = (file: object) => parseJobFile(JSON.stringify(file), 'jobs.yaml');
const taskOf = (job: object) => parse(job).jobs[0]?.exec;

describe('script in a job file', () => {
  const settings = { args: ['eu'], env: { KEY: 'v' }, secretEnv: ['KEY'], cwd: '/srv', user: 'backup' };

  test('takes the settings of its process from the keys beside it, or from the mapping of exec', () => {
    const task = { command: '', script: 'a\nb\n', ...settings, stdin: Buffer.from('in'), limits: { pidsMax: 9 } };
    const fields = { script: 'a\nb\n', ...settings, stdin: 'in', pids: 9 };
    expect(taskOf(fields)).toEqual(task);
    expect(taskOf({ exec: fields })).toEqual(task);
  });

  test('works in steps, onFailure and schedules', () => {
    const { jobs, schedules } = parse({
      jobs: { script: { script: 'one' }, second: { needs: 'script', script: 'two' } },
      onFailure: { script: 'three' },
      schedules: { nightly: { every: '1d', job: { script: 'four' } } },
    });
    const specs = [
      ...(jobs[0]?.workflow?.steps ?? []).map(({ job }) => job),
      jobs[0]?.onFailure,
      schedules[0]?.spec.job,
    ];
    expect(specs.map((spec) => spec?.exec?.script)).toEqual(['one', 'two', 'three', 'four']);
  });

  test.each([
    [{ script: 'a', exec: 'b' }, 'exclude each other'],
    [{ exec: { script: 'a', command: 'b' } }, 'exclude each other'],
    [{ script: ' \n' }, 'is empty'],
    [{ script: ['a', 'b'] }, 'is a list'],
    [{ script: { text: 'a' } }, 'is a mapping'],
  ])('%j is refused', (job, message) => {
    expect(() => parse(job)).toThrow(message);
  });

  test.each([
    { script: 'a\nb\n', ...settings },
    { exec: '#!/bin/bash\na\n' },
    { exec: ['sh', '-c', '#!/bin/bash\na'] },
  ])('%j is exported without a change of meaning', (job) => {
    const task = { args: [], ...taskOf(job) } as const;
    const exported = stringify(taskFields({ exec: { command: '', ...task } }));
    expect(parseJobFile(exported, 'export.yaml').jobs[0]?.exec).toEqual(task);
  });
});

describe('the text of an exec', () => {
  test.each(['#!/bin/bash\na', '#!/bin/sh -e\na', '\uFEFF#!/usr/bin/env python3\r\na'])('%j is a script', (exec) => {
    expect(taskOf({ exec })).toEqual({ command: '', script: exec });
  });

  test.each(['a\nb', '#!/bin/sh\na', 'a\n#!/bin/bash'])('%j is run by sh -c, which older clusters can do', (exec) => {
    expect(taskOf({ exec })).toEqual({ command: 'sh', args: ['-c', exec] });
  });
});
