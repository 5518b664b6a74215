// A Jest environment that cleans up the temporary directories of the processes that tests start. If a test fails,
// directories are kept, so that their logs and data can be inspected.
const { rmSync } = require('node:fs');
const { relative } = require('node:path');
const NodeEnvironment = require('../test/environment.cjs');

const FAILURE_EVENTS = new Set(['test_fn_failure', 'hook_failure', 'error']);

module.exports = class extends NodeEnvironment {
  /**
   * Maps the path of each temporary work directory to the test that created it. The value is undefined for a directory
   * created in `beforeAll`.
   */
  #directories = new Map();
  #failedTests = new Set();
  #currentTest;
  #specFile;

  constructor(config, context) {
    super(config, context);
    this.#specFile = relative(config.projectConfig.rootDir, context.testPath);
    // src/harness/work-directory.ts calls this function.
    this.global.adoptWorkDirectory = (path) => this.#directories.set(path, this.#currentTest);
    // nx forces colours on its tasks. The programs that tests start must not inherit that, because tests read their
    // output as plain text.
    delete this.global.process.env.FORCE_COLOR;
  }

  handleTestEvent({ name, test }) {
    if (name === 'test_start') this.#currentTest = test;
    if (name === 'test_done') this.#currentTest = undefined;
    if (FAILURE_EVENTS.has(name)) this.#failedTests.add(this.#currentTest);
  }

  async teardown() {
    for (const [path, test] of this.#directories) {
      const keep = test === undefined ? this.#failedTests.size > 0 : this.#failedTests.has(test);
      if (keep) {
        const owner = test === undefined ? this.#specFile : `${this.#specFile} > ${test.name}`;
        process.stderr.write(`Logs and data of ${owner} are kept in ${path}\n`);
      } else {
        rmSync(path, { recursive: true, force: true, maxRetries: 3 });
      }
    }
    await super.teardown();
  }
};
