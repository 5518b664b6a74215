import { parseJobFile } from '@synod/job-file';
import { toJson, toYaml } from './json.js';

describe('a schedule as `schedule show` prints it', () => {
  it.each([toJson, toYaml])('is read back as a job file, with its bytes and its odd texts: %p', (show) => {
    const env = { '<<': '007', EMPTY: '', NO: 'false' };
    const job = { exec: { command: 'cat', env, stdin: Buffer.of(0xff, 0, 1), user: undefined }, killGraceMs: 0 };
    const shown = { scheduleId: 'nightly', paused: true, spec: { timing: { everyMs: 60_000 }, job } };
    expect(parseJobFile(show(shown), 'shown').schedules[0]?.spec.job).toEqual(job);
  });
});
