import { parseJobFile } from './job-file.js';

const jobsOf = (text: string) => parseJobFile(text, 'jobs.yaml').jobs;

/** Returns the error message with which the job file is refused. */
function refusal(text: string): string {
  try {
    parseJobFile(text, 'jobs.yaml');
  } catch (error) {
    return (error as Error).message;
  }
  throw new Error('was not refused');
}

describe('a job file', () => {
  it('has texts as they were typed, wherever a text is expected', () => {
    const [job] = jobsOf(`
exec:
  command: 7z
  args: [1.10, 01069, +4930123, 4000000000000000123, 12e4567, True, 0x1F, 1_000, 2026-12-24]
  env: { ACCOUNT: 4000000000000000123, COMMIT: 12e4567, 1.10: no }
  cwd: 2026
  user: 01000
  stdin: 1.50
labels: { release: 1.10 }
workerLabels: { plz: 01069 }
queue: 007
limitKey: 1e3
placementKey: 4000000000000000123
`);
    expect(job).toEqual({
      exec: {
        command: '7z',
        args: ['1.10', '01069', '+4930123', '4000000000000000123', '12e4567', 'True', '0x1F', '1_000', '2026-12-24'],
        env: { ACCOUNT: '4000000000000000123', COMMIT: '12e4567', '1.10': 'no' },
        cwd: '2026',
        user: '01000',
        stdin: Buffer.from('1.50'),
      },
      labels: { release: '1.10' },
      workerLabels: { plz: '01069' },
      queue: '007',
      limitKey: '1e3',
      placementKey: '4000000000000000123',
    });
  });

  it('keeps keys apart that are equal as numbers: of submissions, queues and schedules', () => {
    const keyed = (key: string) => parseJobFile(`{idempotencyKey: ${key}, jobs: [{exec: "true"}]}`, 'x').idempotencyKey;
    expect([keyed('1.10'), keyed('1.1')]).toEqual(['1.10', '1.1']);
    const { queues, schedules } = parseJobFile(
      'queues: {1.10: {maxRunning: 1}, 1.1: {paused: true}}\nschedules: {007: {every: 1m, job: {exec: a}}}',
      'x',
    );
    expect(queues.map(({ queue }) => queue)).toEqual(['1.10', '1.1']);
    expect(schedules.map(({ scheduleId }) => scheduleId)).toEqual(['007']);
  });

  it('gives programs the numbers of a payload with all their digits', () => {
    const [job] = jobsOf(
      '{handler: h, payload: {id: 4000000000000000123, price: 1.10, all: True, of: [1, null, "x"]}}',
    );
    expect(job).toEqual({
      handler: {
        handler: 'h',
        payload: Buffer.from('{"id":4000000000000000123,"price":1.10,"all":true,"of":[1,null,"x"]}'),
      },
    });
    expect(refusal('{http: {url: "http://x", body: {phone: +4930123}}}')).toContain('+4930123: put it in quotes');
    expect(refusal('{handler: h, payload: [01069]}')).toContain('01069: put it in quotes');
  });

  it('has bytes behind !!binary where a program reads bytes, and nowhere else', () => {
    const bytes = Buffer.from([0xff, 0, 0x80]);
    const jobs = jobsOf(`
- { exec: { command: a, stdin: !!binary /wCA } }
- { http: { url: "http://x", body: !!binary /wCA } }
- { handler: h, payload: !!binary /wCA }
`);
    expect(jobs).toMatchObject([
      { exec: { stdin: bytes } },
      { http: { body: bytes } },
      { handler: { payload: bytes } },
    ]);
    expect(refusal('{handler: h, payload: {a: !!binary /wCA}}')).toContain('payload: a has bytes');
    expect(refusal('exec: { command: a, env: !!binary /wCA }')).toContain('env needs a mapping of strings');
    expect(refusal('exec: { command: !!binary /wCA }')).toContain('command needs a string');
  });

  it('may repeat one job as often as a file may have jobs', () => {
    expect(jobsOf(`- &mail { exec: "true" }\n${'- *mail\n'.repeat(5_000)}`)).toHaveLength(5_001);
  });

  it('with more jobs than one submission may have is refused before anything else is looked at', () => {
    const many = (count: number) => Array.from({ length: count }, () => '{"exce": "true"}').join();
    for (const text of [`[${many(10_001)}]`, `{"jobs": [${many(10_001)}]}`, `jobs: [${many(10_001)}]`])
      expect(refusal(text)).toMatch(/^jobs.yaml has 10001 jobs; at most 10000 /);
    expect(refusal(`[${many(10_000)}]`)).toContain('exce');
  });

  it('has times, durations, rates and sizes as flags have them', () => {
    const { jobs, queues, schedules } = parseJobFile(
      `
queues: { mail: { rate: 100/min, paused: yes }, slow: { rate: 5 / 2h / 10, paused: "false" } }
schedules:
  here: { cron: '@daily', timeZone: Asia/Kolkata, from: 2026-12-24, until: 1798099200, job: { exec: a } }
  there: { every: 1h30m, from: 2026-12-24T08:00Z, job: { exec: a } }
jobs:
  - { exec: { command: a, memory: 1.5Gi, cpus: .5 }, runAt: 1798099200, timeout: 1.5h, delay: 1w }
  - { exec: a, expiresAt: 1798099200000, runAtMs: 1798099200000 }
`,
      'x',
    );
    const eveMs = Date.UTC(2026, 11, 24, 8);
    expect(queues.map(({ settings }) => settings.rate)).toEqual([
      { tokens: 100, perMs: 60_000 },
      { tokens: 5, perMs: 7_200_000, burst: 10 },
    ]);
    expect(queues.map(({ paused }) => paused)).toEqual([true, false]);
    expect(schedules.map(({ spec }) => spec)).toMatchObject([
      { startAtMs: Date.UTC(2026, 11, 23, 18, 30), endAtMs: eveMs },
      { everyMs: 5_400_000, startAtMs: eveMs },
    ]);
    expect(jobs).toMatchObject([
      { runAtMs: eveMs, startToCloseTimeoutMs: 5_400_000, delayMs: 604_800_000 },
      { runAtMs: eveMs, expiresAtMs: eveMs },
    ]);
    expect(jobs[0]).toMatchObject({ exec: { limits: { memoryMaxBytes: 1.5 * 2 ** 30, cpuMaxPercent: 50 } } });
  });

  it.each([
    ['exec: ls\nrunAtMs: 1798099200', 'jobs.yaml:2: job 1: runAtMs is in milliseconds: write 1798099200000'],
    ['exec: ls\nrunAt: 2026-02-30T08:00Z', 'runAt must be a day of the calendar, not "2026-02-30T08:00Z"'],
    ['exec: ls\nrunAt: 2026-12-24T08:00', 'runAt must be a time with its zone'],
    ['exec: ls\nmaxLostAttempts: three', 'jobs.yaml:2: job 1: maxLostAttempts needs a whole number, not "three"'],
    ['exec: ls\n\npriority: 1.5', 'jobs.yaml:3: job 1: priority needs a whole number, not 1.5'],
    ['- exec: ls\n- exec: ls\n  timeout: 5', 'jobs.yaml:3: job 2: timeout must say the unit: 5s or 5ms'],
    ['jobs:\n- exec:\n    command: ls\n    env:\n      A:', 'jobs.yaml:5: job 1: exec: env: A is empty'],
    ['queues:\n  mail:\n    paused: maybe', 'jobs.yaml:3: queues: mail: paused must be true or false'],
    ['schedules:\n  x:\n    every: 1m\n    job: {}', 'jobs.yaml:4: schedules: x: job needs one of the keys'],
  ])('%j is refused: %s', (text, message) => {
    expect(refusal(text)).toContain(message);
  });
});
