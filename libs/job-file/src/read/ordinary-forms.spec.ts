import { TypedError } from '@synod/base';
import { checkJobFiles } from '../check/check-job-files.js';
import { exportedFile } from '../write/exported-file.js';
import { parseJobFile } from './job-file.js';
import { withValues } from './parameters.js';

function refuse(): never {
  throw new TypedError({ code: 'refused' }, 'refused');
}

async function check(text: string) {
  const source = {
    nameOf: () => 'f',
    read: () => Promise.resolve(text),
    packer: { pack: refuse, load: refuse, readPayload: refuse },
  };
  const { files, problems } = await checkJobFiles(source, ['f']);
  return { file: files[0], problems: problems.map(({ message }) => message) };
}

async function scheduleOf(fields: string) {
  const { file, problems } = await check(`schedules: {s: {${fields}}}`);
  expect(problems).toEqual([]);
  return file?.schedules[0]?.spec;
}

describe('the value of a parameter', () => {
  it.each([
    ['boolean', 'FALSE', 'false'],
    ['boolean', 'True', 'true'],
    ['boolean', 'yes', 'true'],
    ['boolean', 'Off', 'false'],
    ['boolean', 'N', 'false'],
    ['boolean', '1', 'true'],
    ['integer', '+5', '5'],
    ['integer', '1_000_000', '1000000'],
    ['integer', '-0x1F', '-31'],
    ['integer', '0o17', '15'],
    ['integer', '5.0', '5'],
    ['integer', '1.5e3', '1500'],
    ['integer', '007', '007'],
    ['integer', '+12345678901234567890', '12345678901234567890'],
    ['number', '.5', '0.5'],
    ['number', '-.5', '-0.5'],
    ['number', '5.', '5'],
    ['number', '+1_000.10', '1000.10'],
    ['number', '1.10E3', '1.10E3'],
    ['date', '2026-3-5', '2026-03-05'],
    ['date', '2026/03/05', '2026-03-05'],
    ['date', '20260305', '2026-03-05'],
    ['string', 'FALSE', 'FALSE'],
    ['string', '1_000', '1_000'],
  ])('of type %s that is written %s is %s', async (type, written, value) => {
    const { file, problems } = await check(`
      params: {a: {type: ${type}, default: ${written}, enum: [${written}]}}
      jobs: [{exec: ls, paramValues: {a: ${written}}}]`);
    expect(problems).toEqual([]);
    expect(file?.jobs).toMatchObject([{ params: [{ default: value, enum: [value] }], paramValues: { a: value } }]);
  });

  it.each([
    ['boolean', 'maybe'],
    ['integer', '1.5'],
    ['integer', '1.25e1'],
    ['integer', '"1,000"'],
    ['number', '"1,5"'],
    ['number', '.inf'],
    ['number', '.'],
    ['date', '01/02/2026'],
    ['date', '2026/2/30'],
  ])('of type %s that is written %s is refused', async (type, written) => {
    const { problems } = await check(`{params: {a: {type: ${type}, default: ${written}}}, jobs: [{exec: ls}]}`);
    expect(problems).toContainEqual(expect.stringContaining('default: must be'));
  });
});

it('a job file accepts the other spellings of flags, counts, times and working days', () => {
  const { jobs, workdays } = parseJobFile(
    `{workdays: {de: {except: [2026/12/25], also: [2026-1-3]}},
      jobs: [{exec: ls, broadcast: Y, priority: 1_000, runAt: "2026-3-5 9:30:00 -5"}]}`,
    'f',
  );
  expect(jobs).toMatchObject([{ broadcast: true, priority: 1000, runAtMs: Date.parse('2026-03-05T14:30Z') }]);
  expect(workdays).toMatchObject([{ spec: { except: ['2026-12-25'], also: ['2026-01-03'] } }]);
});

describe('a schedule', () => {
  it.each([
    ['cron: "@daily", from: 2025-03-05', '2025-03-05T00:00Z'],
    ['every: 1h, from: 2025-03-05 06:00', '2025-03-05T06:00Z'],
    ['every: 1h, from: "2025-03-05T06:00:00.5 +01:00"', '2025-03-05T05:00:00.500Z'],
    ['cron: "@daily", timeZone: Asia/Tokyo, from: 2025/3/5', '2025-03-04T15:00Z'],
  ])('with %s begins at %s', async (fields, time) => {
    expect(await scheduleOf(`${fields}, job: {exec: ls}`)).toMatchObject({ startAtMs: Date.parse(time) });
  });

  it.each(['jobs: {a: {exec: ls}, b: {exec: ls}}', 'exec: ls'])(
    'means the same with the settings of its job beside %s',
    async (task) => {
      const settings = `name: n, queue: q, labels: {a: b}, workerLabels: {c: d}, priority: 3, timeout: 1h, delay: 1m,
        onFailure: {exec: mail}, waitForWorker: true`;
      const beside = await scheduleOf(`${settings}, ${task.startsWith('jobs') ? task : `job: {${task}}`}`);
      expect(beside).toEqual(await scheduleOf(`job: {${settings}, ${task}}`));
    },
  );

  it('without a timing keeps its time zone, also through an export and `schedule show`', async () => {
    const job = { exec: { command: 'ls', args: [] } };
    const spec = {
      timing: { onRequest: true },
      timeZone: 'Asia/Tokyo',
      overlap: 'allowAll',
      catchUp: 'latest',
      job,
    } as const;
    const exported = exportedFile([], [{ scheduleId: 's', paused: false, spec }]) ?? '';
    for (const text of [exported, JSON.stringify({ scheduleId: 's', spec })]) {
      const { file, problems } = await check(text);
      expect([problems, file?.schedules[0]?.spec.timeZone]).toEqual([[], 'Asia/Tokyo']);
    }
  });
});

it('a condition accepts the other spellings of a boolean parameter, and keeps all other words', async () => {
  const fields = (word: string) => `params: {a: {type: boolean, default: no}, b: {default: x}},
    jobs: {s: {exec: ls, when: 'params.a == ${word} and params.b != True and params.b != "params.a == No"'}}`;
  expect(await scheduleOf(fields('False'))).toEqual(await scheduleOf(fields('false')));
  const { file, problems } = await check(`{${fields('YES')}}`);
  expect([problems, file?.jobs[0]?.workflow?.steps[0]?.when]).toEqual([
    [],
    'params.a == true and params.b != True and params.b != "params.a == No"',
  ]);
});

it('--param accepts the other spellings of a type', () => {
  const params = [{ name: 'a', type: 'boolean' }, { name: 'b' }] as const;
  const job = withValues({ exec: { command: 'ls' }, params }, { param: { a: 'TRUE', b: 'TRUE' } });
  expect(job.paramValues).toEqual({ a: 'true', b: 'TRUE' });
});
