/* eslint-disable no-control-regex -- control characters are the subject */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SynodWorker, type JobSpec, type SynodWorkerOptions } from '@synod/client';
import { LocalCluster } from '../harness/cluster.js';
import { runCliOnFakeTerminal } from '../harness/in-process-cli.js';
import { appMain, NODE, ROOT, runToEnd } from '../harness/processes.js';
import { until } from '../harness/until.js';

/** The codes that the cluster accepts even in labels and keys: an 8-bit "clear screen" and title, and a text reversal. */
const KEY_CODES = '\u009b2J\u009d0;title\u009c\u202e';
const CODES = [
  KEY_CODES,
  '\u001b[2J\u001b[1A',
  '\u001b]0;title\u0007',
  '\u001b]52;c;cm0gLXJm\u0007',
  '\u001b]8;;https://example.org\u001b\\',
  '\u001bP$q"p\u001b\\',
  '\u001b[8m\u001b[35m',
  '\r\u0007\b',
].join('');

/** Each text begins with the name of its field, by which a test knows that a command has shown it. */
const text = (field: string) => `<${field}>${CODES}\nforged é😀`;
const key = (field: string) => `<${field}>${KEY_CODES}`;
/** The name of a durable step or a topic can have no control character, but it can reverse the text. */
const entryName = (field: string) => `<${field}>\u202e`;

const CONTROLS = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;
/** The CLI's own colours, and the line that a progress bar redraws. */
const OWN_CODES = /\u001b\[(?:1|2|22|3[1-49])m|\r\u001b\[K/g;
const LOG_CODES = /\u001b\[[\d;]*m|[\r\b]/g;

let cluster: LocalCluster;
let worker: SynodWorker;
let jobFile: string;
let failedCommand: string;
let failedWorkflow: string;
let succeededHandler: string;
let waitingHandler: string;

const PRINT_AND_FAIL = `printf '%s\\n' "$1"; printf '[progress 50%%] %s\\n' "$2"; printf %s "$3" >&2; exit 1`;
const SHELL_ARGS = ['-c', PRINT_AND_FAIL, 'sh', text('stdout'), key('progress'), text('stderr')];
const COMMAND = {
  exec: { command: 'sh', args: SHELL_ARGS, env: { NOTE: text('env') } },
  labels: { name: key('name'), team: key('label') },
  limitKey: key('limitKey'),
  queue: 'commands',
} satisfies JobSpec;

const handlers: SynodWorkerOptions['handlers'] = {
  echo: () => Buffer.from(text('result')),
  throw: () => {
    throw Object.assign(new Error(text('error')), { name: key('errorType') });
  },
  durable: async (context) => {
    context.progress(0.5, text('progress'));
    context.publish({ stage: text('published') });
    await context.step(entryName('step'), () => text('stepResult'));
    await context.call('result', { handler: { handler: 'echo' } });
    await context.call('error', { handler: { handler: 'throw' } }).catch(() => undefined);
    await context.waitForSignal('first');
    await context.waitForSignal('second', { prompt: text('prompt') });
  },
};

const WORKFLOW = {
  labels: { name: key('name') },
  params: { region: { default: text('param'), description: key('description') } },
  jobs: {
    throws: { handler: 'throw' },
    each: { forEach: [text('item')], jobs: { inner: { handler: 'throw' } } },
    approve: { wait: { prompt: text('prompt'), timeout: '1s' } },
  },
};

async function submit(spec: JobSpec): Promise<string> {
  return (await cluster.client.submit(spec)).jobId;
}

async function finished(jobId: string): Promise<string> {
  await cluster.client.wait(jobId);
  return jobId;
}

const newFailedCommand = async () => finished(await submit(COMMAND));
const newDelayedCommand = () => submit({ ...COMMAND, delayMs: 3_600_000 });
const newFailedWorkflow = async () => finished((await cluster.client.schedules.trigger('flow')).jobId ?? '');

async function newWaitingHandler(): Promise<string> {
  const { client } = cluster;
  const jobId = await submit({ handler: { handler: 'durable', payload: Buffer.from(text('payload')) } });
  await client.signal(`${jobId}.first`, { reason: text('signalReason'), dataText: JSON.stringify(text('signal')) });
  await client.send(jobId, 'news', text('message'));
  const job = await until('the wait for the second signal, or a failure', async () => {
    const found = await client.get(jobId);
    return found.journal?.waitsFor === 'second' || found.finishedAtMs !== undefined ? found : undefined;
  });
  expect(job).toMatchObject({ state: 'waiting' });
  return jobId;
}

function writeJobFile(name: string, content: object): string {
  const path = join(cluster.directory, name);
  writeFileSync(path, JSON.stringify(content));
  return path;
}

beforeAll(async () => {
  cluster = await LocalCluster.start({ coordinators: 1, agents: 1 });
  const { client, addresses } = cluster;
  worker = new SynodWorker({ addresses, handlers, workerId: 'handlers', labels: { team: key('workerLabel') } });
  await worker.start();
  jobFile = writeJobFile('job.json', COMMAND);
  const definitions = writeJobFile(`${key('file')}.json`, {
    queues: { commands: { maxRunningPerKey: 10 } },
    limits: { customer: { queues: ['commands'] }, resting: { queues: ['paused'] } },
    schedules: {
      flow: { ...WORKFLOW, cron: '@yearly', overlap: 'allowAll' },
      command: { job: COMMAND, cron: '@yearly' },
    },
  });
  expect(await cluster.cli(['apply', definitions])).toMatchObject({ status: 0 });
  await finished((await client.schedules.trigger('command')).jobId ?? '');
  await cluster.cli(['schedule', 'pause', 'command', '--reason', text('pauseReason')]);
  await cluster.cli(['queue', 'pause', 'paused', '--reason', text('pauseReason')]);
  await cluster.cli(['limit', 'pause', 'resting', '--reason', text('pauseReason')]);
  await client.cancel(await newDelayedCommand(), { reason: text('cancelReason') });
  await newDelayedCommand();
  failedCommand = await newFailedCommand();
  failedWorkflow = await newFailedWorkflow();
  succeededHandler = await finished(await submit({ handler: { handler: 'echo' } }));
  waitingHandler = await newWaitingHandler();
});

afterAll(async () => {
  await worker.stop({ graceMs: 0 });
  await cluster.stop();
});

const terminalEnv = () => ({ SYNOD_ADDRESS: cluster.addresses.join(','), TERM: 'xterm', NO_COLOR: '' });

/** Runs the CLI on a wide pseudo-terminal, and returns all that it has sent there. */
async function onTerminal(args: readonly string[]): Promise<{ readonly status: number | null; readonly sent: string }> {
  const words = [NODE, appMain('cli'), ...args].map((word) => `'${word.replaceAll("'", `'\\''`)}'`);
  const line = `stty columns 2000 -onlcr; exec ${words.join(' ')}`;
  const env = { ...terminalEnv(), SHELL: '/bin/sh' };
  const { status, stdout } = await runToEnd('script', ['--quiet', '--return', '--command', line, '/dev/null'], { env });
  return { status, sent: stdout };
}

const onFakeTerminal = (args: readonly string[]) => runCliOnFakeTerminal(args, { env: terminalEnv() });

interface Use {
  /** Returns the arguments that follow the command's name. A command that changes its job gets a new one each time. */
  readonly args?: () => string[] | Promise<string[]>;
  /** The fields that must be seen, so that the test can't pass because nothing was printed. */
  readonly shows?: readonly string[];
  readonly status?: number;
  /** What the command prints, unless that is a description. */
  readonly prints?: 'log' | 'data';
  readonly needsRealTerminal?: boolean;
}

const JOB_FILTER = ['--queue', 'commands', '--dry-run'];
const changedSchedule = () => writeJobFile('changed.json', { schedules: { command: { job: { exec: ['true'] } } } });

/** The commands that show a job, a part of one, or the definition or worker of one. */
const COMMANDS_THAT_SHOW_JOBS: Readonly<Record<string, readonly Use[]>> = {
  run: [{ args: () => ['--', 'sh', ...SHELL_ARGS], shows: ['stdout', 'stderr'], status: 1, prints: 'log' }],
  submit: [{ args: () => ['--wait', jobFile], shows: ['stderr'], status: 1 }],
  plan: [{ args: () => [jobFile] }],
  jobs: [
    { shows: ['stdout', 'name', 'param', 'limitKey'] },
    { args: () => ['--parent', `${failedWorkflow}.each`], shows: ['item'] },
  ],
  'job show': [
    { args: () => [failedCommand], shows: ['label', 'stderr', 'progress', 'limitKey'] },
    { args: () => [failedWorkflow], shows: ['error', 'param', 'file'] },
    { args: () => [`${failedWorkflow}.each`], shows: ['error', 'item'] },
    { args: () => [succeededHandler], shows: ['result'] },
    {
      args: () => [waitingHandler],
      shows: ['payload', 'published', 'step', 'stepResult', 'result', 'error', 'signalReason', 'prompt', 'message'],
    },
    { args: () => [text('id')], shows: ['id'], status: 2 },
  ],
  'job logs': [{ args: () => [failedCommand], shows: ['stdout', 'stderr'], prints: 'log' }],
  'job lines': [{ args: () => [failedCommand], shows: ['stdout', 'stderr'], prints: 'log' }],
  'job download': [
    { args: () => [succeededHandler, '--result'], shows: ['result'], prints: 'data' },
    { args: () => [waitingHandler, '--payload'], shows: ['payload'], prints: 'data' },
  ],
  'job cancel': [{ args: async () => [await newDelayedCommand(), '--reason', text('cancelReason')] }],
  'job wait': [
    { args: () => [failedCommand], shows: ['stderr'], status: 1 },
    { args: () => [failedWorkflow], shows: ['error'], status: 1 },
  ],
  'job signal': [{ args: async () => [`${await newWaitingHandler()}.second`] }],
  'job send': [{ args: () => [waitingHandler, entryName('topic')] }],
  'job check-fence': [{ args: () => [failedCommand, '1'], status: 1 }],
  'job retry': [{ args: async () => [await newFailedCommand()] }],
  'job resubmit': [{ args: () => [failedCommand] }],
  'job change': [{ args: async () => [await newDelayedCommand(), '--priority', '1'] }],
  'job explain': [
    { args: () => [waitingHandler] },
    { args: async () => [await submit({ ...COMMAND, queue: 'paused' })], shows: ['pauseReason'] },
  ],
  'job delete': [{ args: async () => [await newFailedCommand()] }],
  'workflow graph': [
    { args: () => [failedWorkflow], shows: ['error', 'item'] },
    { args: () => [failedWorkflow, '--svg'], prints: 'data' },
  ],
  'workflow retry': [{ args: () => [failedWorkflow, '--dry-run'] }],
  'bulk cancel': [{ args: () => JOB_FILTER }],
  'bulk retry': [{ args: () => JOB_FILTER }],
  'bulk change': [{ args: () => [...JOB_FILTER, '--priority', '1'] }],
  'bulk delete': [{ args: () => JOB_FILTER }],
  count: [{ args: () => ['--group-by', 'queue'] }],
  stats: [{}],
  events: [{ args: async () => ['--limit', '1', '--with-jobs', ...(await failureEvent())], shows: ['error'] }],
  apply: [{ args: () => [changedSchedule(), '--dry-run'], shows: ['env'] }],
  diff: [{ args: () => [changedSchedule()], shows: ['env'], status: 1 }],
  validate: [{ args: () => [writeJobFile('wrong.json', { [text('key')]: 1 })], shows: ['key'], status: 2 }],
  'schedule list': [{ shows: ['stdout'] }],
  'schedule show': [
    { args: () => ['command'], shows: ['stdout', 'pauseReason', 'file'] },
    { args: () => ['flow'], shows: ['param', 'description'] },
  ],
  'schedule ledger': [{ args: () => ['flow'] }],
  'schedule calendar': [{}],
  'schedule days': [{ args: () => ['flow'] }],
  'schedule logs': [{ args: () => ['command'], shows: ['stdout', 'stderr'], prints: 'log' }],
  'schedule trigger': [{ args: () => ['flow', '--wait'], shows: ['error'], status: 1 }],
  'schedule backfill': [{ args: () => ['flow', '--from', '2026-01-01', '--through', '2026-01-01', '--dry-run'] }],
  'schedule dependents': [{ args: () => ['flow'] }],
  'queue list': [{}],
  'queue show': [{ args: () => ['paused'], shows: ['pauseReason'] }],
  'queue keys': [{ args: () => ['commands', '--key', key('limitKey')], shows: ['limitKey'] }],
  'limit list': [{}],
  'limit show': [{ args: () => ['resting'], shows: ['pauseReason'] }],
  'limit keys': [{ args: () => ['customer', '--key', key('limitKey')], shows: ['limitKey'] }],
  'queue dead-letters': [{ args: () => ['default'], shows: ['error'] }],
  'queue redrive': [{ args: () => ['commands', '--limit', '1'] }],
  'cluster status': [{}],
  'cluster export': [
    { shows: ['env', 'label', 'item'], prints: 'data' },
    { args: () => ['/dev/tty'], shows: ['env'], prints: 'data', needsRealTerminal: true },
  ],
  'worker list': [{ shows: ['workerLabel'] }],
  'worker show': [{ args: () => ['handlers'], shows: ['workerLabel'] }],
  'placement show': [{ args: () => [key('placementKey')], shows: ['placementKey'] }],
  audit: [{ shows: ['pauseReason'] }],
};

/** The commands that show no job. */
const OTHER_COMMANDS = [
  'cluster access open',
  'cluster access report',
  'cluster access tokens',
  'cluster adopt-value-store',
  'cluster backlog',
  'cluster backup',
  'cluster inspect',
  'cluster invite',
  'cluster recover',
  'cluster release',
  'cluster remove',
  'cluster reset-time',
  'cluster restart',
  'cluster restore',
  'cluster transfer',
  'cluster verify-backup',
  'completion',
  'context list',
  'context use',
  'dev',
  'import cronjobs',
  'import crontab',
  'limit delete',
  'limit pause',
  'limit reset',
  'limit resume',
  'limit set',
  'login',
  'logout',
  'notify delete',
  'notify list',
  'notify redrive',
  'notify test',
  'placement simulate',
  'queue pause',
  'queue reset',
  'queue resume',
  'queue set',
  'schedule create',
  'schedule delete',
  'schedule edit',
  'schedule pause',
  'schedule preview',
  'schedule resume',
  'schema',
  'secret delete',
  'secret list',
  'secret rekey',
  'secret set',
  'setup init',
  'setup join',
  'setup kubernetes-key',
  'sso revoke',
  'sso sessions',
  'sso set',
  'sso show',
  'tls init',
  'tls issue',
  'tls join',
  'tls kubernetes',
  'token bootstrap',
  'token create',
  'token list',
  'token print',
  'token revoke',
  'whoami',
  'workdays delete',
  'workdays list',
  'workdays set',
  'workdays show',
  'worker cordon',
  'worker drain',
  'worker undrain',
];

/** Lets a handler fail, and returns the flags with which `synod events` begins at that failure. */
async function failureEvent(): Promise<string[]> {
  const events = cluster.client.watchEvents({ queue: 'events' });
  const first = events.next();
  let cursor: string | undefined;
  void first.then(({ value }) => (cursor = value?.cursor));
  // The stream doesn't say when it is open, so jobs are submitted until it reports one.
  await until('an event', async () => {
    await submit({ handler: { handler: 'echo' }, queue: 'events' });
    return cursor;
  });
  await events.return();
  const jobId = await finished(await submit({ handler: { handler: 'throw' }, queue: 'events' }));
  return ['--cursor', cursor ?? '', '--job', jobId, '--type', 'attemptFinished'];
}

/** Reads the commands without subcommands from the reference, which is generated from the tree of commands. */
function allCommands(): string[] {
  const reference = readFileSync(join(ROOT, 'docs/reference/cli.md'), 'utf8');
  const names = [...reference.matchAll(/^## synod (.+)$/gm)].map(([, name = '']) => name);
  return names.filter((name) => !names.some((other) => other.startsWith(`${name} `)));
}

function controlsIn(output: string): string[] {
  return output.replaceAll('\n', '').match(CONTROLS) ?? [];
}

describe('a job with terminal codes in each field (1 coordinator, 1 agent, 1 handler worker)', () => {
  it('each command is either run against the job, or listed as showing no job', () => {
    expect([...Object.keys(COMMANDS_THAT_SHOW_JOBS), ...OTHER_COMMANDS].sort()).toEqual(allCommands().sort());
  });

  const uses = Object.entries(COMMANDS_THAT_SHOW_JOBS).flatMap(([command, all]) =>
    all.map((use, index) => [command, index + 1, use] as const),
  );

  it.each(uses)(
    'synod %s (use %i) sends no code of the job to a terminal, as text or as JSON',
    async (command, _, use) => {
      const { args = () => [], shows = [], status = 0, prints, needsRealTerminal } = use;
      const runCommand = needsRealTerminal ? onTerminal : onFakeTerminal;
      const run = async (...flags: string[]) => runCommand([...command.split(' '), ...flags, ...(await args())]);
      const allowed = prints === 'log' ? LOG_CODES : OWN_CODES;

      const plain = await run();
      expect(plain).toMatchObject({ status });
      for (const field of shows) expect(plain.sent).toContain(`<${field}>`);
      expect(controlsIn(plain.sent.replaceAll(allowed, ''))).toEqual([]);
      if (prints === undefined) expect(plain.sent).not.toMatch(/^forged/m);

      const json = await run('--output', 'json');
      expect(json).toMatchObject({ status });
      expect(controlsIn(json.sent.replaceAll(allowed, ''))).toEqual([]);
    },
  );

  it('a description has no codes in a pipe, and keeps its own colours and ordinary text on a terminal', async () => {
    const piped = await cluster.cli(['workflow', 'graph', failedWorkflow]);
    expect(controlsIn(piped.stdout)).toEqual([]);
    const { sent } = await onTerminal(['workflow', 'graph', failedWorkflow]);
    expect(sent).toContain('\u001b[31mfailed\u001b[39m');
    expect(sent).toContain('forged é😀');
  });

  it('output, results, payloads, exports and JSON are exact in a pipe', async () => {
    const piped = async (...args: string[]) => (await cluster.cli(args)).stdout;
    expect(await cluster.cli(['job', 'logs', failedCommand])).toMatchObject({ stderr: text('stderr') });
    expect(await piped('run', '--', 'printf', '%s', text('stdout'))).toBe(text('stdout'));
    expect(await piped('job', 'download', succeededHandler, '--result')).toBe(text('result'));
    expect(await piped('job', 'download', waitingHandler, '--payload')).toBe(text('payload'));
    expect(await piped('job', 'show', failedCommand, '--output', 'json')).toContain(JSON.stringify(text('env')));
    expect(await piped('cluster', 'export', '--output', 'json')).toContain(JSON.stringify(text('env')));
    expect(await piped('cluster', 'export')).toContain(key('label'));
  });

  it('JSON on a terminal has the same value as in a pipe', async () => {
    const args = ['job', 'show', failedWorkflow, '--output', 'json'];
    expect(JSON.parse((await onTerminal(args)).sent)).toEqual(JSON.parse((await cluster.cli(args)).stdout));
  });

  it('run and job logs keep colours and progress bars on a terminal', async () => {
    const output = '\u001b[1;32mok\u001b[0m 10%\r\u001b[K100%\n';
    const jobId = await finished(await submit({ exec: { command: 'printf', args: ['%s', output] } }));
    expect((await onTerminal(['job', 'logs', jobId])).sent).toBe(output);
    expect((await onTerminal(['run', '--', 'printf', '%s', output])).sent).toContain(output);
  });

  it('job lines keeps tabs and colours, in a pipe and on a terminal', async () => {
    const output = 'name\tcount\n\u001b[32mtea\u001b[0m\t2\n';
    const jobId = await finished(await submit({ exec: { command: 'printf', args: ['%s', output] } }));
    expect((await cluster.cli(['job', 'lines', jobId])).stdout).toBe(output);
    expect((await onTerminal(['job', 'lines', jobId])).sent).toBe(output);
  });

  it('a backup is not written to a terminal', async () => {
    const { status, sent } = await onTerminal(['cluster', 'backup', '-']);
    expect(status).toBe(2);
    expect(sent).toContain('name a file, or redirect the output');
  });
});
