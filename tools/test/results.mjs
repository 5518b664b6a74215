import { relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { ROOT } from '../lib/workspace.mjs';

const LINES_OF_CAUSE = 12;

/** What passed, failed and was skipped, in all steps together. */
export class Results {
  /** Programs that tests want and that are not here, by a word in the names of those tests: why not. */
  missing = new Map();
  #passed = 0;
  #failures = [];
  #skips = [];

  pass(count = 1) {
    this.#passed += count;
  }

  fail(...names) {
    this.#failures.push(...names);
  }

  skip(name, reason) {
    this.#skips.push(`${name}: ${reason}`);
  }

  /** Takes in what jest wrote as JSON, and the status with which it ended. */
  addJest({ testResults }, status) {
    const before = this.#failures.length;
    for (const { name, status: outcome, assertionResults } of testResults) {
      const file = relative(ROOT, name);
      if (outcome === 'failed' && !assertionResults.some((it) => it.status === 'failed'))
        this.fail(`${file} (did not run)`);
      for (const test of assertionResults) this.#addTest(`${file} > ${test.fullName}`, test);
    }
    if (status !== 0 && this.#failures.length === before) this.fail(`jest ended with status ${status}`);
  }

  #addTest(name, { status: outcome, failureMessages }) {
    if (outcome === 'passed') this.pass();
    else if (outcome === 'failed') this.fail([name, ...causeIn(failureMessages?.[0] ?? '')].join('\n         '));
    else this.skip(name, this.#reasonToSkip(name, outcome));
  }

  #reasonToSkip(name, outcome) {
    if (outcome === 'todo') return 'to be written';
    const missing = [...this.missing].find(([word]) => name.toLowerCase().includes(word));
    return missing?.[1] ?? 'skipped by the test itself';
  }

  /** In words; the last line has the totals. */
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

/** The beginning of a test's error, for the summary: of a long run, people and CI systems often keep only the end. */
function causeIn(message) {
  const lines = stripVTControlCharacters(message).split('\n');
  return lines.filter((line) => !/^\s*(at .*)?$/.test(line)).slice(0, LINES_OF_CAUSE);
}
