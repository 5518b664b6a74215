import type { JobOptions, JobSpec, Queue, QueueSettings, Schedule, ScheduleSpec } from '@synod/client';
import { keyedFields } from '../read/fields.js';
import { FilePlace } from '../read/file-place.js';
import { parseJobFile } from '../read/job-file.js';
import { documentsOf, schemaErrors } from '../schema/job-schema.spec-support.js';
import { exportedFile } from './exported-file.js';
import { isExportedFile } from './is-exported-file.js';
import { yamlText } from './yaml-text.js';

const queueOf = (settings: QueueSettings, more: Partial<Queue> = {}): Queue => ({
  queue: 'mail',
  settings,
  paused: false,
  pauseReason: '',
  limits: [],
  pausedUntilMs: undefined,
  set: undefined,
  revision: 1,
  waiting: 0,
  ready: 0,
  running: 0,
  deadLetters: 0,
  waitingForKey: 0,
  tokens: undefined,
  nextTokenMs: undefined,
  oldestReadyMs: undefined,
  unfinished: undefined,
  share: undefined,
  fairShare: undefined,
  jobsToReindex: undefined,
  keptSucceeded: undefined,
  keptFailed: undefined,
  readyWithPriority: undefined,
  readyByPriority: {},
  windowEndMs: undefined,
  pausedByLimit: undefined,
  ...more,
});

const scheduleOf = (spec: Partial<ScheduleSpec>, more: Partial<Schedule> = {}): Schedule => ({
  scheduleId: 'nightly',
  revision: 1,
  paused: false,
  pauseReason: '',
  createdAtMs: 1,
  changedAtMs: 1,
  principal: '',
  submitter: '',
  file: '',
  decidedThroughMs: 1,
  nextNominalMs: undefined,
  ledger: [],
  activeJobIds: [],
  waitingJobIds: [],
  counts: { fired: 0, caughtUp: 0, skipped: 0, missed: 0 },
  spec: {
    timing: { everyMs: 60_000 },
    overlap: 'skip',
    catchUp: 'latest',
    job: { exec: { command: 'true' } },
    ...spec,
  },
  ...more,
});

/** Exports a job file, and asserts that the JSON Schema accepts it, and that a later export may replace it. */
function fileOf(...parts: Parameters<typeof exportedFile>): string {
  const file = exportedFile(...parts) ?? '';
  expect(documentsOf(file).flatMap(schemaErrors)).toEqual([]);
  if (parts[2] !== 'json') expect(isExportedFile(file)).toBe(true);
  return file;
}

/** Serializes a value as `--output json` does, with bytes in base64. */
function toJson(value: unknown): string {
  return JSON.stringify(value, function (this: Record<string, unknown>, key, part: unknown) {
    const original = this[key];
    return original instanceof Uint8Array ? Buffer.from(original).toString('base64') : part;
  });
}

const toYaml = (value: unknown) => yamlText(JSON.parse(toJson(value)));

const place: unknown = expect.any(FilePlace);
const readBack = (job: JobSpec) => parseJobFile(fileOf([], [scheduleOf({ job })]), 'it').schedules[0]?.spec.job;

/** Serializes a schedule with this job as `schedule show` does, and parses it back. */
const shownBack = (job: JobSpec, show: (value: unknown) => string) =>
  parseJobFile(show(scheduleOf({ job })), 'it').schedules[0]?.spec.job;

/** Limits with every field set. */
const LIMITS = {
  umask: 0o27,
  memoryMaxBytes: 3 * 2 ** 20,
  cpuMaxPercent: 150,
  pidsMax: 9,
  policy: 'prefer' as const,
  ulimits: [
    { name: 'core', soft: 0, hard: -1 },
    { name: 'nofile', soft: 1_024, hard: 1_024 },
  ],
};
const REMOTE_FILE = { url: 'https://h/a', sha256: '12'.repeat(32), to: 'bin/a', executable: true };
const EXEC = {
  command: 'tar',
  args: ['-c'],
  env: { A: '1' },
  cwd: '/tmp',
  stdin: Buffer.from('in'),
  user: 'me',
  limits: LIMITS,
  secrets: { B: 'file' },
  secretEnv: ['A'],
  secretStdin: true,
};
const HTTP = {
  url: 'http://h/',
  method: 'POST',
  headers: { accept: 'text/plain' },
  body: Buffer.from('{}'),
  secrets: { authorization: 'file' },
  secretHeaders: ['accept'],
  secretBody: true,
  expectedStatuses: [
    { from: 200, to: 299 },
    { from: 404, to: 404 },
  ],
  requestTimeoutMs: 1_500,
  maxRedirects: 3,
  maxSnoozes: 20,
};
const RETRY = {
  maxAttempts: 4,
  backoff: 'linear' as const,
  initialMs: 0,
  maxMs: 90_000,
  jitterPercent: 0,
  notRetriedExitCodes: [2, -1],
  notRetriedErrors: ['timedOut'],
};
const POLL = { everyMs: 30_000, timeoutMs: 43_200_000, notYet: [1, 75] };
const PLACEMENT = { choices: 3, loadFactorPercent: 150, spreadLabel: 'zone' };
const OPTIONS = {
  queue: 'mail',
  labels: { a: 'b' },
  workerLabels: { zone: '1' },
  placement: 'spread',
  placementKey: 'k',
  placementOptions: PLACEMENT,
  mode: 'atMostOnce',
  lostAfterMs: 5_000,
  startToCloseTimeoutMs: 3_600_000,
  killGraceMs: 0,
  maxLostAttempts: 2,
  priority: -5,
  delayMs: 86_400_000,
  runAtMs: 1_800_000_000_123,
  expiresAtMs: 300_000_000_000_000,
  scheduleToStartTimeoutMs: 61_000,
  retry: RETRY,
  poll: POLL,
  limitKey: 'customer',
  limitKeyFrom: 'params.account',
  uniqueKey: 'index',
  onDuplicate: 'replace',
  maxDelayMs: 3_600_000,
  uniqueForMs: 86_400_000,
  consumer: true,
  alias: 'order-7',
  description: 'Sends: "发票"',
  keep: { succeeded: { forMs: 0 }, failed: { maxJobs: 0, maxAgeMs: 60_000 }, cancelled: {}, freesKey: true },
  cleanUpTimeoutMs: 600_000,
  onFailure: { exec: { command: 'mail', args: [] } },
  array: { size: 9, maxRunning: 2, maxFailed: 1 },
  broadcast: true,
  waitForWorker: true,
  resources: { cpu: 0.5, memory: 2 ** 30 },
  constraints: ['os != windows'],
} satisfies JobOptions;
const STEPS = [
  { name: 'a', job: { exec: EXEC, queue: 'default' }, items: ['007', '{"n":1}'] },
  { name: 'b', job: { http: HTTP }, needs: { a: 'finished' }, when: 'a.length > 0', forEach: 'a' },
  { name: 'c', job: { wait: { prompt: 'Apply?', timeoutMs: 259_200_000 }, description: '审批' } },
] as const;
const SETTINGS = {
  maxRunning: 4,
  maxRunningPerKey: 1,
  rate: { tokens: 10, perMs: 1_500, burst: 20 },
  lostAfterMs: 30_000,
  placement: 'powerOfChoices' as const,
  placementOptions: PLACEMENT,
  weight: 3,
  fair: true,
  ratePerKey: { tokens: 2, perMs: 1_000, burst: 5 },
  maxUnfinished: 100,
  maxPriority: 0,
  keepSucceededMs: 0,
  keepFailedMs: 86_400_000,
  defaultRate: { tokens: 5, perMs: 60_000, fixedWindow: true },
  keepSucceededJobs: 0,
  keepFailedJobs: 100,
};
const RULES = {
  overlap: 'allowAll' as const,
  catchUp: 'window' as const,
  catchUpWindowMs: 3_600_000,
  lateMs: 7_200_000,
  keepRuns: 0,
  maxRuns: 3,
  description: '每晚汇总\n# and a second line\n',
  workdays: 'de',
  onDayOff: 'next' as const,
  params: [{ name: 'id', type: 'integer' as const, default: '007', enum: ['007'], pattern: '0.*', description: 'Id' }],
  webhook: { verify: 'github' as const, key: '[synod:secret]', keyGraceMs: 3_600_000 },
  jitterMs: 5_000,
  startAtMs: 1_800_000_000_000,
  endAtMs: 1_900_000_000_000,
};

const CONTAINER = {
  image: 'ghcr.io/acme/etl:1.10',
  pull: 'always',
  mounts: [
    { source: '/srv/in', target: '/in', readOnly: true },
    { source: '/srv/out', target: '/out' },
  ],
  network: 'none',
  podTemplate: 'gpu',
} as const;

describe('an exported file', () => {
  it('these examples cover every field, so a new field must be added to them', () => {
    const fieldsOf = (message: string) =>
      keyedFields(message)
        .map(({ field }) => field.name)
        .sort();
    // A schedule declares its parameters beside its job.
    const job = { ...OPTIONS, exec: 0, http: 0, handler: 0, wait: 0, workflow: 0, params: 0, paramValues: 0 };
    const all = {
      JobSpec: job,
      ExecTask: { ...EXEC, script: 0, files: 0, fetch: 0, outputs: 0, ...CONTAINER },
      ExecLimits: LIMITS,
      HttpTask: HTTP,
      RetryPolicy: RETRY,
      PollPolicy: POLL,
    };
    const others = {
      PlacementOptions: PLACEMENT,
      QueueSettings: SETTINGS,
      ScheduleSpec: { ...RULES, timing: 0, job: 0, cron: 0, timeZone: 0, dst: 0, everyMs: 0, offsetMs: 0 },
    };
    for (const [message, example] of Object.entries({ ...all, ...others })) {
      expect([message, Object.keys(example).sort()]).toEqual([message, fieldsOf(message)]);
    }
  });

  it.each<[string, JobSpec]>([
    ['a command with all that it may have', { ...OPTIONS, exec: EXEC }],
    ['a workflow', { queue: 'mail', workflow: { steps: STEPS } }],
    [
      'a workflow in the default queue whose first step is in another',
      {
        queue: 'default',
        workflow: { steps: STEPS.map((step) => ({ ...step, job: { ...step.job, queue: 'mail' } })) },
      },
    ],
    ['a request', { ...OPTIONS, http: HTTP }],
    ['a request by its address alone', { http: { url: 'https://h/p?q=1#f' } }],
    ['a handler', { handler: { handler: 'resize', payload: Buffer.from('{"n": 1}') } }],
    ['a secret payload', { handler: { handler: 'charge', payload: Buffer.from('1'), secretPayload: true } }],
    ['bytes that are no text', { handler: { handler: 'resize', payload: Buffer.from([0xff, 0, 0x80]) } }],
    ['a line for the shell', { exec: { command: 'sh', args: ['-c', 'a\n  b # c\n'] } }],
    ['a shell with more', { exec: { command: 'sh', args: ['-c', 'echo $1', 'sh', '027'] } }],
    ['files', { exec: { command: 'a', args: ['b'], files: [{ sha256: 'ab'.repeat(32), paths: ['a', 'lib/'] }] } }],
    ['files to fetch', { exec: { command: 'a', args: ['b'], fetch: [REMOTE_FILE] } }],
    ['outputs', { exec: { command: 'a', args: ['b'], outputs: ['out/report.csv'] } }],
    ['a stored payload', { handler: { handler: 'h', payloadRef: { sha256: '1'.repeat(64), sizeBytes: 300_000 } } }],
    ['a command in a container', { exec: { command: 'a', args: ['b'], ...CONTAINER } }],
    ['a script in a container', { exec: { ...EXEC, command: '', script: 'a', ...CONTAINER } }],
    ['the entrypoint of an image', { ...OPTIONS, exec: { ...EXEC, command: '', ...CONTAINER } }],
    ['a script with all that it may have', { ...OPTIONS, exec: { ...EXEC, command: '', script: 'a\n  b\n' } }],
  ])('says %s', (_what, job) => {
    expect(readBack(job)).toEqual(job);
    expect([shownBack(job, toJson), shownBack(job, toYaml)]).toEqual([job, job]);
  });

  it.each([
    '<<',
    'null',
    '027',
    '1e3',
    'true',
    '~',
    ' a ',
    'a: b # c',
    '- x',
    'it\'s "so"',
    'x\n\n',
    '\tt\r\n',
    '2026-12-22',
    'é😀',
    '\u0007',
  ])('leaves the text %j as it is, as a key, too', (text) => {
    const job = { exec: { command: text, args: [text], env: { [text]: text } } };
    expect(readBack(job)).toEqual(job);
    expect(shownBack(job, toYaml)).toEqual(job);
    expect(parseJobFile(fileOf([queueOf({ maxRunning: 1 }, { queue: text })], []), 'it').queues).toMatchObject([
      { queue: text },
    ]);
  });

  it('says when a schedule is due, its rules and whether it is paused', () => {
    const cron = { cron: '30 2 * * *', timeZone: 'Europe/Berlin', dst: 'once' as const };
    const text = fileOf(
      [],
      [
        scheduleOf({ ...RULES, timing: cron }, { paused: true, pauseReason: '' }),
        scheduleOf({ timing: { everyMs: 90_000, offsetMs: 1_500 } }, { scheduleId: 'often' }),
      ],
    );
    const job = { exec: { command: 'true', args: [] } };
    expect(parseJobFile(text, 'it').schedules).toEqual([
      { place, scheduleId: 'nightly', paused: true, spec: { ...RULES, ...cron, job } },
      {
        place,
        scheduleId: 'often',
        paused: undefined,
        spec: { everyMs: 90_000, offsetMs: 1_500, job },
      },
    ]);
  });

  it.each([
    ['the client', { cron: '30 2 * * *', timeZone: 'Europe/Berlin', dst: 'once' }],
    ['answers of HTTP', { cron: { expression: '30 2 * * *', timeZone: 'Europe/Berlin', dst: 'once' } }],
  ])('may be the output of schedule show, with times in the form of %s', (_what, timing) => {
    const shown = scheduleOf({ ...RULES, timing: timing as never }, { paused: true, pauseReason: 'moves' });
    const again = {
      place,
      scheduleId: 'nightly',
      paused: true,
      pauseReason: 'moves',
      spec: { ...RULES, cron: '30 2 * * *', timeZone: 'Europe/Berlin', dst: 'once', job: shown.spec.job },
    };
    expect(parseJobFile(toYaml(shown), 'it')).toMatchObject({ schedules: [again], jobs: [] });
    expect(parseJobFile(toJson([shown, shown]), 'it').schedules).toEqual([again, again]);
    const other = scheduleOf({
      timing: { interval: { everyMs: '90000', offsetMs: '0' } } as never,
      job: { placementKey: '', delayMs: '0', exec: { command: 'a', args: [''], env: { A: '' }, cwd: '' } } as never,
    });
    expect(parseJobFile(toJson(other), 'it').schedules[0]?.spec).toEqual({
      everyMs: 90_000,
      offsetMs: 0,
      overlap: 'skip',
      catchUp: 'latest',
      job: { delayMs: 0, exec: { command: 'a', args: [''], env: { A: '' } } },
    });
  });

  it('has the settings of queues, and omits queues without settings', () => {
    const idle = queueOf({ maxRunning: 0, maxRunningPerKey: 0, lostAfterMs: 0 }, { queue: 'idle' });
    const paused = queueOf({}, { queue: 'later', paused: true, pauseReason: 'server moves' });
    expect(parseJobFile(fileOf([queueOf(SETTINGS), idle, paused], []), 'it').queues).toEqual([
      { place, queue: 'mail', settings: SETTINGS, paused: undefined },
      { place, queue: 'later', settings: {}, paused: true },
    ]);
  });

  it('can be edited to turn a flag off', () => {
    const edited = fileOf([queueOf({ fair: true })], []).replace('fair: true', 'fair: false');
    expect(parseJobFile(edited, 'it').queues).toMatchObject([{ settings: { fair: false } }]);
  });

  it('can be JSON, unless it contains binary data', () => {
    const asJson = (payload: string) => {
      const job = { handler: { handler: 'h', payload: Buffer.from(payload, 'latin1') } };
      return exportedFile([queueOf(SETTINGS)], [scheduleOf({ job })], 'json');
    };
    expect(parseJobFile(asJson('text') ?? '', 'it').queues).toMatchObject([{ queue: 'mail', settings: SETTINGS }]);
    expect(asJson('\u00ff')).toBeUndefined();
  });

  it('uses the short form for a job with few settings', () => {
    const job = { queue: 'default', exec: { command: 'sh', args: ['-c', 'echo hello'] } };
    expect(exportedFile([], [scheduleOf({ job })])).toBe(
      'queues: {}\nschedules:\n  nightly:\n    every: 1m\n    job:\n      exec: echo hello\n',
    );
  });
});
