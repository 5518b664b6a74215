import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildCommands } from '../bootstrap.js';
import { commandTree } from '../completion/command-tree.js';
import { FakeIo } from './fake-io.spec-support.js';

export const TOKEN = '281474976710657';

/** Typical arguments for every command that calls a cluster. */
export const COMMAND_WORDS: Readonly<Record<string, readonly string[]>> = {
  run: ['--', 'true'],
  submit: ['--', 'true'],
  apply: [__dirname, '--set', 'all', '--prune', '--allow-empty'],
  diff: [__dirname, '--set', 'all', '--allow-empty'],
  jobs: [],
  'job show': ['j1'],
  'job logs': ['j1'],
  'job cancel': ['j1'],
  'job wait': ['j1'],
  'job check-fence': ['j1', TOKEN],
  'job retry': ['j1'],
  'job change': ['j1', '--priority', '3'],
  'job signal': ['j1.approve'],
  'job send': ['j1', 'add'],
  'job explain': ['j1'],
  'job lines': ['j1'],
  'job resubmit': ['j1'],
  'job delete': ['j1'],
  'bulk delete': ['--queue', 'mail'],
  'bulk cancel': ['--queue', 'mail'],
  'bulk retry': ['--queue', 'mail'],
  'bulk change': ['--queue', 'mail', '--priority', '3'],
  count: [],
  stats: [],
  'notify list': [],
  'notify test': ['ops'],
  'notify redrive': ['ops'],
  'notify delete': ['ops'],
  plan: ['--', 'true'],
  'workflow graph': ['j1'],
  'workflow retry': ['j1'],
  'queue list': [],
  'queue show': ['mail'],
  'queue set': ['mail', '--max-running', '2'],
  'queue pause': ['mail'],
  'queue resume': ['mail'],
  'queue reset': ['mail'],
  'queue dead-letters': ['mail'],
  'queue redrive': ['mail', '--limit', '3'],
  'worker list': [],
  'worker show': ['w1'],
  'worker drain': ['w1'],
  'worker cordon': ['w1'],
  'worker undrain': ['w1'],
  'placement show': ['customer-1'],
  'placement simulate': ['--remove', 'w1'],
  'cluster status': [],
  'cluster transfer': ['--to', 'c1'],
  'cluster invite': [],
  'cluster remove': ['c3'],
  'cluster restart': ['--dry-run', '--', 'echo', '{id}'],
  'cluster backup': [join(tmpdir(), `synod-cli-${process.pid}.backup`)],
  'cluster export': [],
  'cluster backlog': ['--budget', '4Gi'],
  'cluster release': [],
  'cluster reset-time': [],
  'cluster access report': [],
  'cluster access tokens': [],
  'cluster access open': [],
  'token create': ['--role', 'reader'],
  'token bootstrap': ['--data', tmpdir()],
  'token list': [],
  'token revoke': ['a1'],
  audit: [],
  login: [],
  whoami: [],
  events: ['--limit', '1'],
  'schedule create': ['s', '--every', '1m', '--', 'true'],
  'schedule edit': ['s', '--every', '2m'],
  'schedule list': [],
  'schedule show': ['s'],
  'schedule ledger': ['s'],
  'schedule calendar': [],
  'schedule logs': ['s'],
  'schedule preview': ['s'],
  'schedule pause': ['s'],
  'schedule resume': ['s'],
  'schedule trigger': ['s'],
  'schedule backfill': ['s', '--from', '2026-11-01', '--to', '2026-11-02'],
  'schedule dependents': ['s'],
  'schedule delete': ['s'],
  'workdays set': ['de', '--except', '2026-12-25'],
  'workdays list': [],
  'workdays show': ['de'],
  'workdays delete': ['de'],
  'secret set': ['db', '--keep-value', '--queue', 'etl'],
  'secret list': [],
  'secret delete': ['db'],
  'secret rekey': [],
  'import crontab': ['-', '--pin', 'any'],
};

/** Commands that call no cluster: they start one, check files, print a script, manage contexts or create certificates. */
export const WITHOUT_CLUSTER: ReadonlySet<string> = new Set([
  'dev',
  'cluster restore',
  'cluster recover',
  'cluster inspect',
  'cluster verify-backup',
  'completion',
  'schema',
  'validate',
  'logout',
  'context list',
  'context use',
  'tls init',
  'tls issue',
  'tls join',
  'tls kubernetes',
  'setup init',
  'setup join',
  'setup kubernetes-key',
]);

/** Every runnable command, such as `job show`. Command groups such as `job` are excluded. */
export const LEAVES: readonly string[] = commandTree(buildCommands(new FakeIo()).root)
  .nodes.filter(({ path }) => path.length > 0)
  .map(({ path }) => path.join(' '))
  .filter((path, _index, all) => !all.some((other) => other.startsWith(`${path} `)));

/** Builds the command line for a command, with `flags` placed before its arguments. */
export function commandLine(name: string, ...flags: readonly string[]): string[] {
  return [...name.split(' '), ...flags, ...(COMMAND_WORDS[name] ?? [])];
}
