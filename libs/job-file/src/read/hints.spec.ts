import { checkJobFiles } from '../check/check-job-files.js';
import { JOB_KEYS } from './job-keys.js';

const bundle = () => Promise.resolve({ sha256: 'ab'.repeat(32) });

/** Checks a job file as `synod validate` does. */
async function check(text: string) {
  const source = {
    nameOf: () => 'f',
    read: () => Promise.resolve(text),
    packer: { pack: bundle, load: bundle, readPayload: () => Promise.resolve(Buffer.alloc(0)) },
  };
  const { problems, notices } = await checkJobFiles(source, ['f']);
  return { problems: problems.map(({ message }) => message), notices };
}

async function messagesOf(text: string): Promise<string> {
  const { problems, notices } = await check(text);
  return [...problems, ...notices].join('\n');
}

const steps = (keys: string) => `jobs: {extract: {exec: ls}, load: {${keys}}}`;
const schedule = (keys: string) => `schedules: {s: {every: 1h, ${keys}}}`;

/** A kind of mapping that a key can be written in. Each function puts keys into a file. */
interface Holder {
  /** The keys stand in this mapping, beside whatever it needs to be valid. */
  readonly with: (keys: string) => string;
  /** The keys replace this mapping's task. */
  readonly running: (keys: string) => string;
  /** The keys stand in a step of the same file or schedule. */
  readonly inStep: (keys: string) => string;
}

function jobHolder(wrap: (keys: string) => string, inStep: Holder['inStep']): Holder {
  return { with: (keys) => wrap(`exec: ls, image: a, ${keys}`), running: wrap, inStep };
}

const inFile = (keys: string) => `{${steps(keys)}}`;
const inSchedule = (keys: string) => schedule(steps(keys));
const withSteps = (keys: string) => `${steps('exec: ls')}, ${keys}`;

const HOLDERS = {
  'a job': jobHolder((keys) => `{${keys}}`, inFile),
  'a step': jobHolder(inFile, inFile),
  "a schedule's job": jobHolder((keys) => schedule(`job: {${keys}}`), inSchedule),
  'an on-failure job': jobHolder((keys) => `{exec: ls, onFailure: {${keys}}}`, inFile),
  'a schedule': { with: (keys) => schedule(withSteps(keys)), running: schedule, inStep: inSchedule },
  'a file': { with: (keys) => `{${withSteps(keys)}}`, running: (keys) => `{queues: {q: {}}, ${keys}}`, inStep: inFile },
  'a workflow in a list': {
    with: (keys) => `[{${withSteps(keys)}}]`,
    running: (keys) => `[{${keys}}]`,
    inStep: (keys) => `[${inFile(keys)}]`,
  },
} satisfies Record<string, Holder>;

/** What a user writes for the key that a hint begins with. */
const TASKS: Readonly<Record<string, string>> = {
  exec: 'exec: make',
  script: 'script: make',
  jobs: steps('exec: ls'),
};
const SETTINGS = [
  'needs: [extract]',
  'forEach: [a, b]',
  'always: true and needs: [the last steps]',
  'allowFailure: true',
  'when: extract.rows > 0',
  'mounts: [/srv/data:/data:ro]',
  'pull: missing',
  'poll: {every: 1m, timeout: 12h}',
  'queue: NAME',
  'timeout: 30m',
  'retry: {maxAttempts: 3, initial: 5m}',
  'needs: {extract: finished}',
];

/** Does what a hint says, and nothing else: writes its keys, and in a step only if it says so. */
function follow(hint: string, holder: Holder): string {
  if (hint.includes('make both jobs steps of one schedule')) return holder.inStep('exec: ls, needs: [extract]');
  const [, advice = '', key = ''] = /: write ((\w+):.*); see/.exec(hint) ?? [];
  const isInStep = /in a (step|job) under jobs:/.test(advice);
  const task = key === 'image' ? advice.split(' ').slice(0, 2).join(' ') : TASKS[key];
  if (task !== undefined) return isInStep ? holder.inStep(task) : holder.running(task);
  const setting = SETTINGS.find((keys) => advice.startsWith(keys))?.replace(/ and needs: .*/, ', needs: [extract]');
  if (setting === undefined) throw new Error(`can't follow: ${hint}`);
  return isInStep ? holder.inStep(`exec: ls, image: a, ${setting}`) : holder.with(setting);
}

const FOREIGN_KEYS =
  'after matrix finally continue-on-error if steps run container entrypoint volumes imagePullPolicy pool execution_timeout retry_delay trigger_rule'.split(
    ' ',
  );

describe.each(Object.entries<Holder>(HOLDERS))('in %s', (_name, holder) => {
  it.each(FOREIGN_KEYS)('the hint for the key %s leads to a valid file', async (key) => {
    const hint = await messagesOf(holder.with(`${key}: x`));
    expect(hint).toContain(`has the key ${key}: `);
    expect([hint, (await check(follow(hint, holder))).problems]).toEqual([hint, []]);
  });
});

it('the hint for onExit leads to a step that runs last', async () => {
  expect(await messagesOf(inFile('exec: ls, onExit: x'))).toContain('write always: true and needs: [the last steps]');
  expect(await messagesOf(inFile('exec: ls, always: true, needs: [extract]'))).toBe('');
});

describe('the keys that are suggested for an unknown one', () => {
  it.each([
    ['a step', ['onFailure', 'uniqueKey', 'params']],
    ["a schedule's job", ['needs', 'when', 'wait', 'runAt', 'uniqueKey', 'params']],
    ['an on-failure job', ['needs', 'onFailure', 'jobs', 'uniqueKey', 'params']],
  ] as const)('in %s include none that is refused there', async (name, refused) => {
    const hint = await messagesOf(HOLDERS[name].with('zzzzzzzz: x'));
    const offered = /known are (.*); see/.exec(hint)?.[1]?.split(', ') ?? [];
    expect(offered).toContain('timeout');
    for (const key of refused) {
      expect(JOB_KEYS).toContain(key);
      expect(offered).not.toContain(key);
      expect(await messagesOf(HOLDERS[name].with(`${key}x: x`))).not.toContain(`did you mean ${key}?`);
    }
  });
});

it.each([
  [schedule('needs: a, job: {exec: ls}'), 'steps of one schedule', inSchedule('exec: ls, needs: extract')],
  [schedule('job: {exec: ls, needs: a}'), 'steps of one schedule', inSchedule('exec: ls, needs: extract')],
  [
    schedule('job: {exec: ls, always: true}'),
    'in a step under jobs:',
    inSchedule('exec: ls, always: true, needs: extract'),
  ],
  [schedule(withSteps('forEach: [a]')), 'in a step under jobs:', inSchedule('exec: ls, forEach: [a]')],
  [schedule('exec: ls'), 'inside job:', schedule('job: {exec: ls}')],
  [schedule(withSteps('retries: 2')), 'in each job or step', inSchedule('exec: ls, retries: 2')],
  [schedule(withSteps('resources: {cpu: 1}')), 'in each job or step', inSchedule('exec: ls, resources: {cpu: 1}')],
  [schedule(withSteps('runAt: 2030-01-01')), 'write from:', schedule(withSteps('from: 2030-01-01'))],
  [schedule(withSteps('uniqueKey: a')), 'overlap: skip', schedule(withSteps('overlap: skip'))],
  [schedule(withSteps('onDuplicate: replace')), 'overlap: cancelOther', schedule(withSteps('overlap: cancelOther'))],
  [schedule('queue: a, job: {exec: ls, queue: b}'), 'keep one', schedule('queue: a, job: {exec: ls}')],
  [
    schedule(withSteps('timeZone: Asia/Tokyo')),
    'write cron',
    'schedules: {s: {cron: "@hourly", timeZone: Asia/Tokyo, job: {exec: ls}}}',
  ],
  [
    schedule('job: {exec: ls, params: {a: {default: b}}}'),
    'on the schedule',
    schedule('params: {a: {default: b}}, job: {exec: ls}'),
  ],
  [
    `{params: {a: {default: b}}, ${inSchedule('exec: ls')}}`,
    'declares its own',
    schedule('params: {a: {default: b}}, job: {exec: ls}'),
  ],
  [`{files: [a], ${inSchedule('exec: ls')}}`, 'in each schedule', schedule('files: [a], job: {exec: ls}')],
  [`{env: {A: b}, ${inSchedule('exec: ls')}}`, 'in each job or step', inSchedule('exec: ls, env: {A: b}')],
  ['{queue: q, jobs: [{exec: ls}]}', 'in each job or step', '{jobs: [{exec: ls, queue: q}]}'],
  ['{queue: {q: {}}, jobs: [{exec: ls}]}', 'did you mean queues?', '{queues: {q: {}}, jobs: [{exec: ls}]}'],
  ['{exec: ls, user: me}', 'exec: {command: PROGRAM, user: …}', '{exec: {command: ls, user: me}}'],
  ['{exec: ls, memory: 1Gi}', 'script: in place of exec:', '{script: ls, memory: 1Gi}'],
  [schedule('job: {exec: ls, array: [a, b]}'), 'forEach in a step', inSchedule('exec: ls, forEach: [a, b]')],
  [
    '{exec: ls, array: "1,3,4%2"}',
    'forEach: [1, 3, 4] and array: {maxRunning: 2}',
    inFile('exec: ls, forEach: [1, 3, 4], array: {maxRunning: 2}'),
  ],
  ['{exec: ls, array: 5%2}', 'array: {size: 5, maxRunning: 2}', '{exec: ls, array: {size: 5, maxRunning: 2}}'],
  ['{exec: ls, array: 1-5}', 'write array: 5', '{exec: ls, array: 5}'],
  ['{exec: ls, retries: {backoff: fixed}}', 'go under retry:', '{exec: ls, retry: {backoff: fixed}}'],
  ['{exec: ls, retry: often}', 'write retries: 2', '{exec: ls, retries: 2}'],
  ['{exec: ls, retry: 2, retries: 2}', 'keep only retries', '{exec: ls, retries: 2}'],
  ['{exec: ls, retry: 1000}', /retries: 999 for the same$/, '{exec: ls, retries: 999}'],
  ['{exec: "a\\nb"}', 'write script: in place of exec:', '{script: "a\\nb"}'],
  ['{script: [a, b]}', 'script: | and the lines', 'script: |\n  a\n  b'],
  ['{script: {env: {A: b}}}', 'env, cwd and so on beside it', '{script: ls, env: {A: b}}'],
  ['{exec: ls, runAtMs: 4000000000}', 'write 4000000000000', '{exec: ls, runAtMs: 4000000000000}'],
  ['{exec: ls, timeout: 5}', '5s', '{exec: ls, timeout: 5s}'],
  ['{script: ls, umask: 027}', '"027"', '{script: ls, umask: "027"}'],
  ['{handler: h, payload: [01069]}', 'put it in quotes', '{handler: h, payload: ["01069"]}'],
  ['jobs: {a: {exec: ls, name: b}}', 'remove the key name', 'jobs: {a: {exec: ls}}'],
  [
    inFile('exec: ls, onFailure: {exec: ls}'),
    'a step with needs: {load: failed}',
    'jobs: {load: {exec: ls}, mail: {exec: ls, needs: {load: failed}}}',
  ],
  [inFile('wait: Apply?'), '{prompt: Apply?, timeout: 3d}', inFile('wait: {prompt: Apply?, timeout: 3d}')],
  ['{wait: {}}', 'make it a named step', '{wait: {}, name: a}'],
  ['{exec: ls, params: a}', '{region: {default: eu}}', '{exec: ls, params: {region: {default: eu}}}'],
  ['{exec: ls, params: {a: {default: [eu]}}}', `'["eu", "us"]'`, `{exec: ls, params: {a: {default: '["eu", "us"]'}}}`],
  ['{exec: ls, resources: 2}', '{cpu: 2, memory: 512Mi}', '{exec: ls, resources: {cpu: 2, memory: 512Mi}}'],
  [
    schedule('webhook: github, job: {exec: ls}'),
    '{verify: github}',
    schedule('webhook: {verify: github}, job: {exec: ls}'),
  ],
  [
    'workdays: [de]',
    'workdays: {de: {weekdays: [mon, tue], except: [2026-12-25]}}',
    'workdays: {de: {weekdays: [mon, tue], except: [2026-12-25]}}',
  ],
  [
    'notifications: {ops: a}',
    'notifications: {ops: {to: [mailto:ops@example.org]}}',
    'notifications: {ops: {to: [mailto:ops@example.org]}}',
  ],
])('%s gets the hint %s, which leads to a valid file', async (text, hint, followed) => {
  expect(await messagesOf(text)).toMatch(hint);
  expect((await check(followed)).problems).toEqual([]);
});
