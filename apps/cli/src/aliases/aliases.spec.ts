import { VERSION } from '@synod/base';
import { UsageError } from '@synod/config';
import type { Command } from 'commander';
import { buildCommands } from '../bootstrap.js';
import { useCli } from '../testing/cli-bench.spec-support.js';
import { commandLine, COMMAND_WORDS } from '../testing/command-lines.spec-support.js';
import { output } from '../testing/fake-cluster.spec-support.js';
import { FakeIo } from '../testing/fake-io.spec-support.js';
import { FLAG_ALIASES, SHORT_FLAGS, RESOURCES } from './alias-tables.js';
import { commandOf } from './command-path.js';
import { resolveAliases } from './resolve-aliases.js';

const { root } = buildCommands(new FakeIo());
const JOB = 'j003b5e12garb0000';

/** Returns the command line after alias resolution. A leading `?` marks a command that is only suggested. */
function taken(...argv: readonly string[]): string {
  try {
    return resolveAliases(root, argv).join(' ');
  } catch (error) {
    if (error instanceof UsageError) return `?${error.facts.suggestion}`;
    throw error;
  }
}

/** Returns placeholders for the command's required arguments. */
function argumentsOf(canonical: string): string[] {
  return commandOf(root, canonical.split(' '))
    .registeredArguments.filter(({ required, variadic }) => required || variadic)
    .map((_, index) => `a${index}`);
}

const ROWS = Object.entries(RESOURCES).flatMap(([resource, { names, commands }]) =>
  Object.entries(commands).flatMap(([canonical, words]) =>
    words.split(' ').map((word) => ({ resource, names: [resource, ...names.split(' ')], canonical, word })),
  ),
);
const isCommand = (word: string): boolean => commandOf(root, [word]) !== root;
const isName = (word: string): boolean => ROWS.some(({ names }) => names.includes(word));

describe('aliases from other tools', () => {
  it.each(ROWS)('$resource $word: $canonical', ({ names, canonical, word }) => {
    const plain = word.replace('?', '');
    const args = argumentsOf(canonical);
    const lines = names.flatMap((name) => {
      if (name === '') return [plain];
      return isCommand(plain) || isName(plain) ? [`${name} ${plain}`] : [`${name} ${plain}`, `${plain} ${name}`];
    });
    // A command's own spelling is no alias, and always runs.
    for (const line of lines.filter((it) => it !== 'job delete')) {
      const found = taken(...line.split(' '), ...args);
      expect([line, found]).toEqual([line, expect.stringContaining([canonical, ...args].join(' '))]);
      expect([line, found.startsWith('?')]).toEqual([line, word.endsWith('?')]);
    }
  });

  it.each([
    ['logs ID', 'job logs ID'],
    ['logs -f ID', 'job logs -f ID'],
    ['-f logs ID', 'job logs -f ID'],
    ['ps', 'jobs'],
    ['ls', 'jobs'],
    ['get jobs -o json', 'jobs -o json'],
    ['-o json get jobs', 'jobs -o json'],
    ['get job ID', 'job show ID'],
    ['describe job ID', 'job show ID'],
    ['jobs show ID', 'job show ID'],
    ['jobs list --state running', 'jobs --state running'],
    ['--state running jobs', 'jobs --state running'],
    ['job --timestamps logs ID', 'job logs --timestamps ID'],
    ['status', 'cluster status'],
    ['status ID', 'job show ID'],
    ['cancel ID', 'job cancel ID'],
    ['cancel job ID ID', 'job cancel ID ID'],
    ['version', '--version'],
    ['help', '--help'],
    ['help job', 'job --help'],
    ['help job logs', 'job logs --help'],
    ['help logs', 'job logs --help'],
    ['help kill', 'job cancel --help'],
    ['-h job logs', 'job logs -h'],
    ['--help job logs', 'job logs --help'],
    ['nodes', 'worker list'],
    ['node status', 'worker list'],
    ['node status w1', 'worker show w1'],
    ['uncordon w1', 'worker undrain w1'],
    ['server members', 'cluster status'],
    ['queues', 'queue list'],
    ['cronjobs', 'schedule list'],
    ['kill ID', '?synod job cancel ID'],
    ['kill -9 ID', '?synod job cancel ID'],
    ['rm ID', '?synod job cancel ID, or synod job delete ID'],
    ['delete ID', '?synod job cancel ID, or synod job delete ID'],
    ['delete pod ID', '?synod job cancel ID, or synod job delete ID'],
    ['enqueue -f jobs.yaml', '?synod submit jobs.yaml'],
    ['pause mail', '?synod queue pause mail, or synod schedule pause mail, or synod worker cordon mail'],
    ['delete schedule backup', 'schedule delete backup'],
    ['up', '?synod dev'],
    ['import /etc/crontab', '?synod import crontab /etc/crontab'],
    ['import all.yaml', '?synod import cronjobs all.yaml'],
    ['job ID', '?synod job show ID'],
    ['queue mail', '?synod queue show mail'],
    ['ID', '?synod job show ID'],
    // `logs` is expanded to `job logs` even though the required job id is missing. The `job logs` command reports the
    // missing id later.
    ['logs', 'job logs'],
    ['job shwo ID', 'job shwo ID'],
    ['frobnicate', 'frobnicate'],
    ['jobs help', 'jobs help'],
    // The program to run (`ls` here) is never treated as an alias.
    ['run ls', 'run ls'],
    ['run -- synod ps', 'run -- synod ps'],
    ['--timeout 3s run -- kill 1', 'run --timeout 3s -- kill 1'],
    ['submit logs.yaml', 'submit logs.yaml'],
    ['schedule create ps --every 1m -- ps', 'schedule create ps --every 1m -- ps'],
  ])('%s: %s', (typed, wanted) => {
    expect(taken(...typed.replaceAll('ID', JOB).split(' '))).toBe(wanted.replaceAll('ID', JOB));
  });

  it.each(Object.keys(COMMAND_WORDS))('`%s` with its own words stays as it is', (name) => {
    expect(taken(...commandLine(name, '--output', 'json'))).toBe(commandLine(name, '--output', 'json').join(' '));
  });
});

describe('flags', () => {
  const commands = (command: Command): Command[] => [command, ...command.commands.flatMap(commands)];
  const flags = new Set(commands(root).flatMap(({ options }) => options.map(({ long }) => long)));

  it.each([...Object.keys(SHORT_FLAGS), ...Object.keys(FLAG_ALIASES)])('%s is a flag of ours', (canonical) => {
    expect(flags).toContain(canonical.split(' ')[0]);
  });

  it('no short flag stands for two flags of a command', () => {
    for (const command of commands(root)) {
      const letters = [...root.options, ...(command === root ? [] : command.options)].flatMap(
        ({ short }) => short ?? [],
      );
      expect([command.name(), letters]).toEqual([command.name(), [...new Set(letters)]]);
    }
  });
});

describe('a command line from another tool', () => {
  const cli = useCli();

  it.each([
    [['logs', 'j1'], 0, 'hi\n'],
    [['job', 'logs', '-f', ' j1\n'], 0, 'hi\n'],
    [['jobs', '-n', '1', '-o', 'json'], 0, '"jobId": "j1"'],
    [['jobs', '--state', 'running, Succeeded'], 0, 'j1'],
    [['jobs', '-o', 'JSON'], 0, '"jobId": "j1"'],
    [['submit', '--placement', 'leastloaded', '--', 'true'], 0, 'j2'],
    [['job', 'cancel', 'j1 ', ' j1'], 0, 'job j1 had ended before\njob j1 had ended before\n'],
    [['version'], 0, VERSION],
    [[], 0, 'Run jobs:\n  run'],
    [['run', '-o', 'json', '--', 'true'], 0, '"state": "succeeded"'],
    [['kill', 'j1'], 2, 'did you mean synod job cancel j1'],
    [['jobs', '--json'], 2, 'did you mean --output json?'],
    [['ps', '-a'], 2, 'it is not needed: all are listed'],
    [['cancel', '--all'], 2, 'unknown flag --all; see synod job cancel --help'],
    [['run', '-d', '--', 'true'], 2, 'synod submit returns without waiting for the job'],
    [['jobs', '--format', 'json'], 2, 'did you mean --output?'],
    [['run', '-e', 'A=b', '--', 'env'], 2, 'did you mean --env?'],
    [['run', 'kubectl', 'get', 'pods', '-o', 'json'], 2, 'behind --, as in: synod run -- ls -l'],
    [['run', 'ls', '-l'], 2, 'behind --, as in: synod run -- ls -l'],
  ])('%j ends with %d and says %j', async (argv, status, text) => {
    cli.cluster.fate = {
      attempt: { state: 'ATTEMPT_STATE_SUCCEEDED', exitCode: 0 },
      output: [output('STDOUT', 0, 'hi\n')],
    };
    await cli.run('submit', '--', 'true');
    cli.freshIo();
    await expect(cli.run(...argv)).resolves.toBe(status);
    expect(status === 0 ? cli.io.stdout.text : cli.io.stderr.text).toContain(text);
  });
});
