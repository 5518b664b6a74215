import { resolve } from 'node:path';
import type { ExecTaskSpec, Job } from '@synod/client';
import { useCli } from '../testing/cli-bench.spec-support.js';
import { useProjectFolder } from '../testing/project-folder.spec-support.js';
import { unsentFileHint } from './unsent-file-hint.js';

const cli = useCli();
useProjectFolder({
  'extract.py': '',
  'x.sh': '',
  'my data.csv': '',
  'lib/db.py': '',
  'etl/load.py': '',
  directory: '',
});

const PYTHON = "python3: can't open file '/data/j1/extract.py': [Errno 2] No such file or directory";

function failed(exec: ExecTaskSpec, stderr: string, others: Partial<Job> = {}): Job {
  const attempt = { message: '', stderrTail: Buffer.from(stderr), stdoutTail: Buffer.alloc(0) };
  return { state: 'failed', spec: { exec }, attempts: [attempt], file: '', ...others } as unknown as Job;
}

const python = (...args: string[]): ExecTaskSpec => ({ command: 'python3', args });
const shell = (line: string): ExecTaskSpec => ({ command: 'sh', args: ['-c', line] });

describe("the hint at a file that wasn't sent", () => {
  it.each([
    ['extract.py', python('extract.py'), PYTHON],
    ['x.sh', shell('date; ./x.sh --all'), 'sh: 1: ./x.sh: not found'],
    ['x.sh', { command: '', script: 'sh x.sh\n' }, 'sh: 0: cannot open x.sh: No such file'],
    ["'my data.csv'", { command: 'cat', args: ['my data.csv'] }, "cat: 'my data.csv': No such file or directory"],
    ['lib', python('main.py'), "ModuleNotFoundError: No module named 'lib'"],
    ['extract.py', python('main.py'), "ModuleNotFoundError: No module named 'extract'"],
    ['lib/db.py', python('main.py'), "FileNotFoundError: [Errno 2] No such file or directory: 'lib/db.py'"],
  ])('names %s', (path, exec, stderr) => {
    expect(unsentFileHint(failed(exec, stderr))).toContain(`--with ${path},`);
  });

  it('looks beside the job file, also for a step', () => {
    const step = failed(python('load.py'), PYTHON.replace('extract', 'load'));
    const workflow = { file: resolve('etl/jobs.yaml') } as Job;
    expect(unsentFileHint(workflow, step)).toContain('add files: [load.py] to the job file');
  });

  it.each([
    ['the failure has another cause', failed(python('extract.py'), 'File "extract.py", line 1\nSyntaxError')],
    ['the file is not here either', failed(python('gone.py'), PYTHON.replace('extract', 'gone'))],
    ['the file was sent', failed({ ...python('extract.py'), files: [{ sha256: 'a', paths: ['.'] }] }, PYTHON)],
    ['the job has a cwd', failed({ ...python('extract.py'), cwd: '/srv' }, PYTHON)],
    ['the job has succeeded', failed(python('extract.py'), PYTHON, { state: 'succeeded' })],
  ])('is not given if %s', (_, job) => {
    expect(unsentFileHint(job)).toBeUndefined();
  });

  it('is printed by run, submit --wait and job show', async () => {
    const attempt = { state: 'ATTEMPT_STATE_FAILED', exitCode: 127, message: 'command not found: ./x.sh' } as const;
    cli.cluster.fate = { state: 'JOB_STATE_FAILED', attempt };
    expect(await cli.run('run', '--', './x.sh', '-v')).toBe(127);
    expect(cli.io.stderr.text).toContain('--with x.sh');

    const { stdout, stderr } = cli.freshIo();
    await cli.run('submit', '--wait', '--', './x.sh', '-v');
    expect(stderr.text).toContain('--with x.sh');
    await cli.run('job', 'show', stdout.text.trim());
    expect(stdout.text).toContain('--with x.sh');
  });
});
