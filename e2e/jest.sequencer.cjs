// Starts the longest spec files first, so that a run doesn't end with one of them running alone. Jest does this itself
// once it has timed them, but in a fresh clone it goes by file size, and some of the longest files are the smallest.
const { existsSync } = require('node:fs');
const { join } = require('node:path');
const Sequencer = require('@jest/test-sequencer').default;

/** The spec files that take more than about two minutes. */
const LONGEST = [
  'worker-conformance/python.spec.ts',
  'manual/packages.spec.ts',
  'durable-steps/durable-steps.spec.ts',
  'worker-conformance/any-worker.spec.ts',
].map((name) => join(__dirname, 'src', name));

const missing = LONGEST.find((path) => !existsSync(path));
if (missing !== undefined) throw new Error(`${missing} doesn't exist: correct the list in ${__filename}`);

module.exports = class extends Sequencer {
  sort(tests) {
    const sorted = super.sort(tests);
    const isLong = ({ path }) => LONGEST.includes(path);
    return [...sorted.filter(isLong), ...sorted.filter((test) => !isLong(test))];
  }
};
