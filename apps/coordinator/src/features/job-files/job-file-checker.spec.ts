import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { JobFileChecker } from './job-file-checker.js';

const TEXT = 'exec: echo hello';

describe('the limits of the job file checker', () => {
  const folder = mkdtempSync(join(tmpdir(), 'synod-checker-'));
  afterAll(() => rmSync(folder, { recursive: true }));

  function checkerThatRuns(source: string): JobFileChecker {
    const program = join(folder, 'checker.cjs');
    writeFileSync(program, source);
    return new JobFileChecker(program);
  }

  it.each([
    ['is empty', '', ' \n'],
    ['is too long', '', '#'.repeat(300_000)],
    ['expands too far', 'process.stdout.write(Buffer.alloc(5_000_000))', TEXT],
    ['gets its process killed', 'process.kill(process.pid, "SIGKILL")', TEXT],
  ])('a file that %s is refused as invalid', async (_what, source, text) => {
    await expect(checkerThatRuns(source).check(text)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  it('a third check is refused while two run, and stopping ends those two', async () => {
    const checker = checkerThatRuns('setInterval(() => {}, 1000)');
    const running = Promise.allSettled([checker.check(TEXT), checker.check(TEXT)]);
    await expect(checker.check(TEXT)).rejects.toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
    checker.stop();
    expect(await running).toMatchObject([{ reason: { code: 'UNAVAILABLE' } }, { reason: { code: 'UNAVAILABLE' } }]);
  });

  it('a failed check frees its place', async () => {
    const checker = checkerThatRuns('process.exit(1)');
    for (let count = 0; count < 3; count += 1) {
      await expect(checker.check(TEXT)).rejects.toMatchObject({ cause: { code: 1 } });
    }
  });
});
