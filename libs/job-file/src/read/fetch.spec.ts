import { stringify } from 'yaml';
import { taskFields } from '../write/exported-tasks.js';
import { parseJobFile } from './job-file.js';

const FILE = { url: 'https://files.example/tool', sha256: 'ab'.repeat(32), to: 'bin/tool', executable: true };
const jobOf = (text: string) => parseJobFile(text, 'jobs.yaml').jobs[0];
const parse = (file: object) => jobOf(JSON.stringify(file));

describe('fetch in a job file', () => {
  test.each([
    { exec: 'bin/tool', fetch: [FILE] },
    { exec: ['bin/tool'], fetch: FILE },
    { exec: { command: 'bin/tool', fetch: [FILE] } },
    { script: 'bin/tool', fetch: [FILE] },
  ])('is read from %j', (job) => {
    expect(parse(job)?.exec?.fetch).toEqual([FILE]);
  });

  test.each(['0'.repeat(63) + '1', '1234567890'.repeat(6) + '1234', '1'.repeat(60) + 'e123', '0b' + '10'.repeat(31)])(
    'keeps the hash %s, which looks like a number, also through an export',
    (sha256) => {
      const job = jobOf(`exec: a\nfetch: [{url: ${FILE.url}, sha256: ${sha256}}]`);
      expect(job?.exec?.fetch).toEqual([{ url: FILE.url, sha256 }]);
      expect(jobOf(stringify(taskFields(job ?? { exec: { command: '' } })))).toEqual(job);
    },
  );

  test.each([
    [{ exec: 'a', fetch: FILE.url }, 'needs a list of mappings'],
    [{ exec: 'a', fetch: [{ url: FILE.url }] }, 'needs the key sha256'],
    [{ exec: 'a', fetch: [{ sha256: FILE.sha256 }] }, 'needs the key url'],
    [{ exec: 'a', fetch: [{ ...FILE, sha265: '' }] }, 'has the key sha265'],
    [{ http: FILE.url, fetch: [FILE] }, 'only for commands and scripts'],
    [{ fetch: [FILE], jobs: [{ exec: 'a' }] }, 'write it in each job or step'],
    [{ schedules: { a: { every: '1d', job: { fetch: [FILE], jobs: [{ exec: 'a' }] } } } }, 'write it in each step'],
  ])('%j is refused', (file, message) => {
    expect(() => parse(file)).toThrow(message);
  });
});
