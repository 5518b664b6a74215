import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

const RESULTS_MODULE = `file://${join(__dirname, '../test/results.mjs')}`;

/**
 * Summarizes the test results of one CI stage. Returns the summary's lines, followed by its `ok` flag. The summarizing
 * code runs in a child process, because it is an ES module, which jest can't load.
 */
function summarize(testResults: readonly unknown[], stageSucceeded: boolean, shown = 'results'): string[] {
  const code = `
    const { Results } = await import(${JSON.stringify(RESULTS_MODULE)});
    const results = new Results();
    await results.addStage('unit tests', () => {
      results.addJestReport(${JSON.stringify({ testResults })});
      return ${String(stageSucceeded)};
    });
    process.stdout.write(${shown} + String(results.ok));`;
  return execFileSync(process.execPath, ['--input-type=module', '-e', code], { encoding: 'utf8' }).split('\n');
}

function specFile(status: string, ...assertionResults: readonly object[]): object {
  return { name: join(__dirname, 'a.spec.ts'), status, assertionResults };
}

describe('the summary of a test run', () => {
  const passedTest = { fullName: 'x', status: 'passed' };

  it('counts each test, names the skipped ones, and repeats the error of a failed one', () => {
    const failedTest = { fullName: 'y', status: 'failed', failureMessages: ['Error: wrong\n    at a.spec.ts:1:1'] };
    const skippedTest = { fullName: 'z', status: 'pending' };
    expect(summarize([specFile('failed', passedTest, failedTest, skippedTest)], false)).toEqual([
      'skipped  tools/src/a.spec.ts > z',
      'FAILED   tools/src/a.spec.ts > y',
      '         Error: wrong',
      '1 passed, 1 failed, 1 skipped',
      'false',
    ]);
  });

  it('has a failure for a file that did not load', () => {
    expect(summarize([specFile('failed')], false)[0]).toBe('FAILED   tools/src/a.spec.ts (failed outside its tests)');
  });

  it('has a failure for a stage that failed although its tests passed', () => {
    expect(summarize([specFile('passed', passedTest)], false)[0]).toBe('FAILED   unit tests (see its output above)');
  });

  it('lists the 20 slowest files, slowest first, and then the stages', () => {
    const files = Array.from({ length: 25 }, (_none, index) => ({
      ...specFile('passed'),
      startTime: 500,
      endTime: 500 + index * 1_000,
    }));
    const lines = summarize(files, true, 'results.timings()');
    expect(lines.slice(0, 2)).toEqual(['Slowest files:', '    24 s  tools/src/a.spec.ts']);
    expect(lines.slice(20, 23)).toEqual([
      '     5 s  tools/src/a.spec.ts',
      "Stages, with their duration and the whole machine's processor time:",
      expect.stringMatching(/^ +\d+ s +\d+ s {2}unit tests$/),
    ]);
  });

  it('is only the totals when everything passed', () => {
    expect(summarize([specFile('passed', passedTest)], true)).toEqual(['1 passed, 0 failed, 0 skipped', 'true']);
  });
});
