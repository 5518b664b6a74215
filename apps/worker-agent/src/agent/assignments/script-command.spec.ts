import { spawnSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { order as plainOrder } from '../../guard/bench.spec-support.js';
import type { StartOrder } from '../../shared/protocol/guard-protocol.js';
import { cleanUp, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { scriptCommand } from './script-command.js';

afterAll(cleanUp);

/** Runs a script's start request as any guard would: as an ordinary command that has `$SYNOD_RESULT`. */
function run(script: string, rest: Partial<StartOrder> = {}, input = '') {
  const request = scriptCommand({ ...plainOrder, command: '', ...rest }, script);
  if ('exitCode' in request) return request;
  const env = { ...process.env, ...request.env, SYNOD_RESULT: join(temporaryFolder(), 'result') };
  const { status, stdout } = spawnSync(request.command, request.args, { env, input, encoding: 'utf8' });
  return { exitCode: status, stdout };
}

const BASH_TEST = 'if [[ 5 -gt 3 ]]; then echo more; else echo less; fi';

describe('a script', () => {
  test('without #! stops at the first line that fails, with its status', () => {
    expect(run('echo before\n(exit 3)\necho after\n')).toEqual({ exitCode: 3, stdout: 'before\n' });
    expect(run('echo before\r\n(exit 3)\r\necho after\r\n')).toEqual({ exitCode: 3, stdout: 'before\n' });
  });

  test.each([
    ['a path', `#!/bin/bash\n${BASH_TEST}\n`],
    ['a space and a path', `#! /bin/bash \n${BASH_TEST}`],
    ['env', `#!/usr/bin/env bash\n${BASH_TEST}\n`],
    ['env and arguments', `#!/usr/bin/env bash -e -u\n${BASH_TEST}\n`],
    ['env -S and quotes', `#!/usr/bin/env -S WORD='mo re' bash\necho "\${WORD/ /}"\n`],
    ['Windows line endings', `#!/bin/bash\r\n${BASH_TEST}\r\n`],
    ['a byte order mark', `\uFEFF#!/bin/bash\r\n${BASH_TEST}\r\n`],
    ['a blank line before it', `\n  #!/bin/bash\n${BASH_TEST}\n`],
    ['an interpreter that is no shell', `#!${process.execPath}\nconsole.log('more')\n`],
  ])('is run by the interpreter of a #! line with %s', (_, script) => {
    expect(run(script)).toEqual({ exitCode: 0, stdout: 'more\n' });
  });

  test('with #! stops after a failure only if it asks for that', () => {
    expect(run('#!/bin/bash\nfalse\necho after')).toEqual({ exitCode: 0, stdout: 'after\n' });
    expect(run('#!/bin/bash -e -o pipefail\nfalse | cat\necho after')).toEqual({ exitCode: 1, stdout: '' });
  });

  test('gets its arguments, variables and standard input unchanged', () => {
    const args = ['two words', '', "it's $HOME", ...'abcdefghi'.split('')];
    const ran = run('cat\nprintf \'%s|\' "$WORD" "$@"', { args, env: { WORD: '100%\\n' } }, 'input|');
    expect(ran).toEqual({ exitCode: 0, stdout: `input|100%\\n|${args.join('|')}|` });
  });

  test('whose interpreter is missing fails with status 127', () => {
    expect(run('#!/no/python\n')).toEqual({ exitCode: 127, message: expect.stringContaining('/no/python') as string });
    expect(run('#!/usr/bin/env no-python\n')).toEqual({ exitCode: 127, stdout: '' });
  });
});

describe('a script on a host that allows some commands only', () => {
  const allowCommands = ['/bin/bash'];

  test.each(['#!/bin/bash', '#!/usr/bin/env bash', '#!/usr/bin/env -S bash -eu'])('runs after %s', (line) => {
    const ran = run(`${line}\n${BASH_TEST}`, { allowCommands, env: { PATH: '/bin' } });
    expect(ran).toEqual({ exitCode: 0, stdout: 'more\n' });
  });

  test.each([
    '# no interpreter',
    '#!/bin/sh',
    '#!/usr/bin/env sh',
    '#!/usr/bin/env env sh',
    '#!/usr/bin/env -S sh -e',
    '#!/usr/bin/env -S PATH=/tmp bash',
    '#!/usr/bin/env -u bash sh',
    '#!/usr/bin/env -S ${OTHER} bash',
  ])('is refused after %s, even if env is allowed', (line) => {
    const ran = run(`${line}\necho ran`, { allowCommands: [...allowCommands, '/usr/bin/env'] });
    expect(ran).toEqual({ exitCode: 126, message: expect.any(String) as string });
  });

  test('is refused if its own PATH leads to another program of an allowed name', () => {
    const folder = temporaryFolder();
    symlinkSync('/bin/sh', join(folder, 'bash'));
    const ran = run('#!/usr/bin/env bash\necho ran', { allowCommands, env: { PATH: folder } });
    expect(ran).toEqual({ exitCode: 126, message: expect.stringContaining(folder) as string });
  });
});
