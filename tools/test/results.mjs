import { cpus } from 'node:os';
import { relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { ROOT } from '../lib/workspace.mjs';

/**
 * How many lines of a failed test's error are printed again in the final summary. People and CI systems often keep only
 * the end of a long run's output.
 */
const ERROR_LINES = 12;
const SLOWEST_FILES = 20;

/** The summary of a run: jest's results for all projects, and the stages that failed. */
export class Results {
  #passed = 0;
  #failures = [];
  #skips = [];
  #stageTimes = [];
  #fileTimes = [];

  /** Adds the report that `jest --json` wrote. */
  addJestReport({ testResults }) {
    for (const { name, status, assertionResults, startTime, endTime } of testResults) {
      const file = relative(ROOT, name);
      // pytest's report has no times, and NaN would disturb the sorting.
      if (endTime !== undefined) this.#fileTimes.push({ name: file, ms: endTime - startTime });
      if (status === 'failed' && !assertionResults.some((test) => test.status === 'failed')) {
        this.#failures.push(`${file} (failed outside its tests)`);
      }
      for (const test of assertionResults) this.#addTest(`${file} > ${test.fullName}`, test);
    }
  }

  /**
   * Runs one stage of the test run. If the stage fails without reporting a failed test, the stage itself is counted as
   * one failure.
   */
  async addStage(name, runStage) {
    const failuresBefore = this.#failures.length;
    const startMs = performance.now();
    const processorStartMs = processorMs();
    const succeeded = await runStage();
    this.#stageTimes.push({ name, ms: performance.now() - startMs, processorMs: processorMs() - processorStartMs });
    if (!succeeded && this.#failures.length === failuresBefore) this.#failures.push(`${name} (see its output above)`);
  }

  #addTest(name, { status, failureMessages }) {
    if (status === 'passed') this.#passed += 1;
    else if (status === 'failed') this.#failures.push([name, ...errorLines(failureMessages)].join('\n         '));
    else this.#skips.push(name);
  }

  /** Lists the slowest test files and the times of each stage. A file that nx replayed shows its earlier time. */
  timings() {
    const slowest = this.#fileTimes.toSorted((left, right) => right.ms - left.ms).slice(0, SLOWEST_FILES);
    const files = slowest.map(({ name, ms }) => `${seconds(ms)}  ${name}\n`);
    const stages = this.#stageTimes.map(
      ({ name, ms, processorMs }) => `${seconds(ms)}${seconds(processorMs)}  ${name}\n`,
    );
    return [
      ...(files.length === 0 ? [] : ['Slowest files:\n', ...files]),
      "Stages, with their duration and the whole machine's processor time:\n",
      ...stages,
    ].join('');
  }

  /** Lists the skipped and failed tests. The last line has the totals. */
  toString() {
    const skips = this.#skips.map((skip) => `skipped  ${skip}\n`);
    const failures = this.#failures.map((failure) => `FAILED   ${failure}\n`);
    const totals = `${this.#passed} passed, ${this.#failures.length} failed, ${this.#skips.length} skipped\n`;
    return [...skips, ...failures, totals].join('');
  }

  get ok() {
    return this.#failures.length === 0;
  }
}

function seconds(ms) {
  return `${(ms / 1_000).toFixed(0).padStart(6)} s`;
}

/**
 * The time for which the machine's processors have been busy. Counting only this script's children would leave out
 * guards, containers and other processes that outlive their parent.
 */
function processorMs() {
  return cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);
}

/** The start of a test's first error, without colours and stack frames. */
function errorLines([message = ''] = []) {
  const lines = stripVTControlCharacters(message).split('\n');
  return lines.filter((line) => !/^\s*(at .*)?$/.test(line)).slice(0, ERROR_LINES);
}
