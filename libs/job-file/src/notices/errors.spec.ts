import { scheduleSpecOf, scheduleSpecToWire } from '@synod/client/requests';
import { MAX_ITEMS } from '@synod/contracts';
import { readScheduleSpec, services, WORKFLOW_ITEMS_MAX } from '@synod/wire';
import { checkJobFiles } from '../check/check-job-files.js';
import { received } from '../check/violations.js';
import { parseJobFile } from '../read/job-file.js';
import { exportedFile, scheduleFields } from '../write/exported-file.js';
import { literalKeysWithoutTimes } from '../write/literal-keys.js';
import { yamlText } from '../write/yaml-text.js';
import { definitionOf } from './schedule-errors.js';

const bundle = () => Promise.resolve({ sha256: 'a'.repeat(64) });

/** Returns the problems of files, which are given by name. Those whose names begin with `inner` are only included. */
async function problemsOf(files: Readonly<Record<string, string>>): Promise<string[]> {
  const source = {
    nameOf: (path: string) => path,
    read: (path: string) => Promise.resolve(files[path] ?? ''),
    readIncluded: (path: string) => files[path] ?? '',
    packer: { pack: bundle, load: bundle, readPayload: () => Promise.resolve(Buffer.alloc(0)) },
  };
  const paths = Object.keys(files).filter((name) => !name.startsWith('inner'));
  return (await checkJobFiles(source, paths)).problems.map(({ message }) => message);
}

/** Returns the schedule of a file as a cluster returns it, which is without empty fields. */
function stored(text: string) {
  const [schedule] = parseJobFile(text, 'f').schedules;
  const request = { scheduleId: 's', spec: schedule && scheduleSpecToWire(schedule.spec) };
  const { spec } = received(services.ScheduleService.service.SetSchedule, request);
  return { scheduleId: 's', paused: false, spec: scheduleSpecOf(spec ? readScheduleSpec(spec) : undefined) };
}

const DAILY = 'cron: 0 6 * * *, timeZone: Europe/Berlin';
const schedule = (keys: string, job = 'exec: a') => `schedules: {s: {${keys}, job: {${job}}}}`;
const daily = (job: string) => schedule(DAILY, job);
const lastly = (steps: string) => `jobs: {a: {exec: a}, b: {exec: b, needs: a}, c: {exec: c}, ${steps}}`;
const watching = (keys: string) => `{${daily('exec: a')}, notifications: {n: {to: 'mailto:a', schedule: s, ${keys}}}}`;

const MISTAKES = [
  [daily(lastly('z: {exec: z, always: true}')), 'add needs: [b, c] to run it last, or needs: [] to run it first'],
  [daily(lastly('y: {exec: y, always: true}, z: {exec: z, always: true, needs: y}')), 'step y has always'],
  [daily(lastly('y: {exec: y, always: true}, z: {exec: z, needs: y}')), 'step y has always'],
  [schedule('params: {p: {}}', lastly('z: {exec: z, always: true, when: params.p == a}')), 'runs first'],
  [daily(lastly('z: {always: true, jobs: {a: {exec: a}}}')), 'step z has always'],
  [daily(`jobs: {n: {result: a, ${lastly('z: {exec: z, always: true}')}}}`), 'step n: step z has always'],
  [daily(lastly('z: {exec: z, needs: {a: failed, b: ran}}')), 'write b: finished'],
  [daily(lastly('z: {exec: z, needs: {a: failed}, when: a.code == 3}')), 'a failed step has none'],
  [daily('jobs: {a: {exec: a, array: 10001}, b: {exec: b, forEach: a}}'), 'collects none'],
  [daily('jobs: {x-base: &base {exec: a}, b: {<<: *base, queue: q}}'), 'x-base runs as a job'],
  [daily('exec: "a\\nb"'), 'write script: in place of exec:'],
  [daily('exec: [bash, -c, "a\\nb"]'), 'several lines'],
  [daily('exec: {command: sh, args: [-c, "a\\nb"], cwd: /}'), 'several lines'],
  [daily('exec: a, onFailure: {exec: "a\\nb"}'), 'onFailure has an exec of several lines'],
  [daily('jobs: {a: {exec: a}, b: {exec: "a\\nb"}}'), 'step b has an exec of several lines'],
  [daily('exec: [ -f /tmp/lock ]'), 'runs a program named "-f /tmp/lock"'],
  [daily('exec: [ a != b ]'), 'put the whole command in quotes'],
  [daily('exec: a, retry: 1'), 'write retries: 0 for the same, or retries: 1 for 1 retry'],
  [daily('exec: a, retry: 0'), 'write retries: 2 for the same, or retries: 0 for no retry'],
  [daily('exec: a, retry: {maxAttempts: 0}'), 'means 3 tries'],
  [daily('exec: a, expiresAt: 2027-03-05T00:00Z'), 'every run of the schedule expires'],
  [schedule(`${DAILY}, until: 2027-03-05`), 'write 2027-03-05T23:59:59 to include them, or 2027-03-05T00:00 to'],
  [schedule(`${DAILY}, until: 20270305`), 'write 2027-03-05T23:59:59 to'],
  [schedule('every: 1h, until: 2027-03-05'), 'write 2027-03-05T23:59:59Z to'],
  [schedule(`${DAILY}, from: 2027-03-05T07:00, until: 2027-03-05T20:00`), 'between from and until'],
  [schedule('cron: 0 6 8-14 * mon'), 'mon#2'],
  [watching('queue: mail'), 'runs in the queue default'],
  [watching('labels: {team: a}'), 'lacks the label team=a'],
] as const;

describe.each(MISTAKES)('%s', (text, advice) => {
  it(`is refused with the advice: ${advice}`, async () => {
    expect(await problemsOf({ f: text })).toEqual([expect.stringContaining(advice)]);
  });

  it('is accepted with # synod-ignore', async () => {
    expect(await problemsOf({ f: `${text} # synod-ignore` })).toEqual([]);
  });

  it('is accepted again as an export or a shown schedule, in YAML and in JSON', async () => {
    const shown = stored(text);
    const files = {
      'export.yaml': exportedFile([], [shown], 'yaml') ?? '',
      'export.json': exportedFile([], [shown], 'json') ?? '',
      'console.yaml': yamlText({
        schedules: { s: { ...scheduleFields(shown), ...literalKeysWithoutTimes(definitionOf(shown.spec), false) } },
      }),
      'shown.yaml': yamlText(shown),
      'shown.json': JSON.stringify(shown),
    };
    expect(await problemsOf(files)).toEqual([]);
    expect(stored(files['export.json'])).toEqual(shown);
  });
});

it.each([
  daily('exec: "set +e\\na\\nb"'),
  daily('exec: a, retry: {maxAttempts: 1}'),
  daily('jobs: {a: {exec: a, array: 10000}, b: {exec: b, forEach: a}}'),
  daily('jobs: {a: {exec: a, allowFailure: true}, b: {exec: b, needs: a}, c: {exec: c, needs: {a: failed, b: ran}}}'),
  daily(lastly('z: {exec: z, always: true, when: not (b.n>1)}')),
  daily(lastly('z: {exec: z, needs: {a: failed}, when: c.n > 1 or a.code == 3}')),
  daily(lastly('z: {exec: z, always: true, forEach: b.names}')),
  schedule(`${DAILY}, until: 2027-03-05T00:00`, 'exec: a, expiresAt: 2027-03-05T00:00Z'),
  schedule('cron: 0 6 * * mon, until: 2027-03-05'),
  schedule('cron: "0 6 8,9,10,11,12,13,14 * mon"'),
])('%s is accepted', async (text) => {
  expect(await problemsOf({ f: text })).toEqual([]);
});

it.each([
  ['exec', { exec: 'a\nb' }],
  ['retry', { exec: 'a', retry: 1 }],
  ['always', { jobs: { a: { exec: 'a' }, z: { exec: 'z', always: true } } }],
  ['until', { schedules: { s: { every: '1h', until: '2027-03-05', job: { exec: 'a' } } } }],
])('a JSON file is told to list %s under x-synod-ignore, and is then accepted', async (key, file) => {
  expect(await problemsOf({ 'f.json': JSON.stringify(file) })).toEqual([
    expect.stringContaining(`add "x-synod-ignore": ["${key}"]`),
  ]);
  expect(await problemsOf({ 'f.json': JSON.stringify({ ...file, 'x-synod-ignore': [key] }) })).toEqual([]);
});

it('the comment for an exec of several lines stands on the line of its key', async () => {
  expect(await problemsOf({ f: 'queue: q\nexec: | # synod-ignore\n  a\n  b\n' })).toEqual([]);
});

it('an export says with empty needs that a step with always runs first', () => {
  const text = exportedFile([], [stored(daily(lastly('z: {exec: z, always: true, needs: []}')))]);
  expect(text).toContain('needs: []');
  expect(text).not.toContain('x-synod-ignore');
});

it('one check reports every error of all files and the files that they include, beside an invalid file', async () => {
  const problems = await problemsOf({
    a: 'jobs:\n  a: {exec: a, retry: 1}\n  b: {exec: "a\\nb", limitKey: $A}\n  n: {workflow: inner}\n  z: {exec: z, always: true}',
    b: 'exec: a\npriority: 99999999',
    c: `schedules:\n  s: {every: 1h, until: 2027-03-05, job: {exec: a}}\n  t: {every: 1h, jbo: a}`,
    inner: 'jobs:\n  a: {exec: a, retry: 0}\n  z: {exec: z, always: true}',
  });
  const places = problems.map((message) => /^\w+:\d+/.exec(message)?.[0]);
  expect(places).toEqual(['a:2', 'a:3', 'a:3', 'a:5', 'b:2', 'c:2', 'c:3', 'inner:2', 'inner:3']);
});

it('job files and the state machine agree on the largest array whose results are collected', () => {
  expect(WORKFLOW_ITEMS_MAX).toBe(MAX_ITEMS);
});
