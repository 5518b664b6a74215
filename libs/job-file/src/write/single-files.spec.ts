import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { buildSync } from 'esbuild';
import { parseJobFile } from '../read/job-file.js';
import type * as SingleFiles from './single-files.js';

/** The writer, bundled as for the console, in a context that has no `Buffer`, `process` or `require`. */
function loadAsInBrowser(): typeof SingleFiles {
  const { outputFiles } = buildSync({
    entryPoints: [join(__dirname, '../browser.ts')],
    bundle: true,
    platform: 'browser',
    globalName: 'writer',
    write: false,
  });
  return runInNewContext(`${outputFiles[0]?.text}; writer`, { atob, btoa, TextDecoder }) as typeof SingleFiles;
}

const { jobFile, queueFile, scheduleFile } = loadAsInBrowser();

// The HTTP API returns lists, maps, bytes and 64-bit numbers even if they are unset.
const JOB = {
  queue: 'default',
  labels: {},
  workerLabels: {},
  resources: {},
  paramValues: {},
  constraints: [],
  params: [],
  delayMs: '0',
  scheduleToStartTimeoutMs: '0',
  maxDelayMs: '0',
  uniqueForMs: '0',
  cleanUpTimeoutMs: '0',
};
const EXEC = {
  command: 'cat',
  args: [],
  env: {},
  secrets: {},
  stdin: '',
  secretEnv: [],
  files: [],
  fetch: [],
  mounts: [],
};
const SCHEDULE = { catchUpWindowMs: '0', jitterMs: '0', params: [], job: { ...JOB, exec: EXEC } };

const read = (text: string) => parseJobFile(text, 'it');

describe('a job file that a browser writes from the JSON of the HTTP API', () => {
  it.each([Buffer.of(0xff, 0, 1), Buffer.from('\ufeffgrüß')])(
    'keeps enums, 64-bit numbers and the bytes %p',
    (stdin) => {
      const json = { ...JOB, mode: 'atMostOnce', delayMs: '90000', exec: { ...EXEC, stdin: stdin.toString('base64') } };
      expect(read(jobFile(json)).jobs).toEqual([
        { mode: 'atMostOnce', delayMs: 90_000, exec: { command: 'cat', args: [], stdin } },
      ]);
    },
  );

  it("has the values of a job's parameters as their defaults", () => {
    const params = [
      { name: 'region', default: 'eu', enum: ['eu', 'us'] },
      { name: 'note', default: '', enum: [] },
    ];
    expect(read(jobFile({ ...JOB, exec: EXEC, params, paramValues: { region: 'us' } })).jobs[0]?.params).toEqual([
      { name: 'region', default: 'us', enum: ['eu', 'us'] },
      { name: 'note', default: '' },
    ]);
  });

  it('keeps a workflow in the default queue when its first step is in another', () => {
    const steps = [{ name: 'a', needs: {}, items: [], job: { ...JOB, queue: 'other', exec: EXEC } }];
    const job = { ...JOB, workflow: { steps, env: {}, secrets: {}, secretEnv: [], files: [] } };
    const schedule = scheduleFile({ scheduleId: 's', paused: false, spec: { ...SCHEDULE, job } });
    expect(read(jobFile(job)).jobs).toMatchObject([{ queue: 'default' }]);
    expect(read(schedule).schedules).toMatchObject([{ spec: { job: { queue: 'default' } } }]);
  });

  it.each([
    [
      { cron: { expression: '0 2 * * *', timeZone: 'Asia/Tokyo', dst: 'cron' } },
      { cron: '0 2 * * *', timeZone: 'Asia/Tokyo' },
    ],
    [{ interval: { everyMs: '60000', offsetMs: '1000' } }, { everyMs: 60_000, offsetMs: 1_000 }],
    [{ onRequest: true }, { overlap: 'skip' }],
  ])('keeps the timing %j of a schedule, and its pause', (timing, rules) => {
    const text = scheduleFile({ scheduleId: 's', paused: true, spec: { ...SCHEDULE, timing, overlap: 'skip' } });
    expect(read(text).schedules.map(({ paused, spec }) => ({ paused, spec }))).toEqual([
      { paused: true, spec: { ...rules, job: { exec: { command: 'cat', args: [] } } } },
    ]);
  });

  it('has a queue with its settings, and one that has none', () => {
    const settings = { maxRunning: 2, rate: { tokens: 5, perMs: 1_500, burst: 9 }, maxPriority: 0 };
    const text = queueFile({
      queue: 'mail',
      paused: true,
      settings: { maxRunningPerKey: 0, lostAfterMs: 0, ...settings },
    });
    expect(read(text).queues).toMatchObject([{ queue: 'mail', paused: true, settings }]);
    expect(queueFile({ queue: 'idle', paused: false, settings: undefined })).toBe('queues:\n  idle: {}\n');
  });
});
