import { shellTask } from '@synod/job-file';
import { useCli } from '../testing/cli-bench.spec-support.js';
import { useProjectFolder, writeFiles } from '../testing/project-folder.spec-support.js';
import { startedPrograms } from './started-programs.js';

const cli = useCli();
useProjectFolder({ 'etl/run.sh': '#!/bin/sh', 'etl/lib/start.sh': 'ls\r\n', 'etl/lib/db.py': '' });

describe('the sender of files', () => {
  it.each(['validate', 'plan', 'submit'])('is told by %s where a job file sends a broken script', async (command) => {
    writeFiles({ 'etl/jobs.yaml': 'exec: ls\nfiles: [lib]' });
    expect(await cli.run(command, 'etl/jobs.yaml')).toBe(0);
    expect(cli.io.stderr.text).toContain('etl/jobs.yaml:2: job 1: files sends lib/start.sh with Windows line ends');
  });

  it.each(['run', 'plan', 'submit'])('is told by %s that --with sends a program that can’t start', async (command) => {
    expect(await cli.run(command, '--with', 'etl/run.sh', '--', 'etl/run.sh')).toBe(0);
    expect(cli.io.stderr.text).toContain('--with sends etl/run.sh without the executable bit');
  });

  it.each([
    ['{files: [run.sh], jobs: {a: {exec: ls}, b: {exec: ./run.sh now}}}', true],
    ['{files: [run.sh], exec: ls, onFailure: {script: ./run.sh}}', true],
    ['schedules: {s: {files: [run.sh], job: {exec: [./run.sh]}}}', true],
    ['{files: [run.sh], exec: sh ./run.sh}', false],
  ])('of %s is told of the missing executable bit: %s', async (text, isTold) => {
    writeFiles({ 'etl/jobs.yaml': text });
    expect(await cli.run('validate', 'etl/jobs.yaml')).toBe(0);
    expect(cli.io.stderr.text.includes('run.sh without the executable bit')).toBe(isTold);
  });

  it('is told when a job file is read although git ignores it', async () => {
    writeFiles({
      '.git/HEAD': '',
      '.gitignore': '*.local.yaml',
      'etl/a.yaml': 'exec: ls',
      'etl/a.local.yaml': 'exec: ls',
    });
    expect(await cli.run('validate', 'etl')).toBe(0);
    expect(cli.io.stderr.text).toMatch(/^synod: etl\/a.local.yaml is read although git ignores it[^\n]*\n$/);
  });
});

it.each([
  ['./a.sh data/in.csv && A=1 bin/b | "./c"', ['./a.sh', 'bin/b', './c']],
  ['if ./check; then exec ./a; fi', ['./check', './a']],
  ['python3 a.py \\\n  data/in.csv', []],
  ['python3 -c "open(\'data/a\'); data/b" # see; doc/c', []],
  ['cat <<END\ndata/a\nEND', []],
  ['./a; chmod +x b; ./b', ['./a']],
  ['cd lib && ./a', []],
  ['#!/usr/bin/python3\ntotal/count', []],
  ['/usr/bin/env; . lib/settings.sh', []],
])('the line %j starts the files %j', (line, programs) => {
  expect(startedPrograms(shellTask(line))).toEqual(programs);
});
