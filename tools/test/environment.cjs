// Jest's environment for Node, without a leak. Jest makes an AsyncLocalStorage for each test file and never disables it, and Node 20 hands every
// one of them on to each new promise. After a hundred files in one worker, code that awaits much took five to thirty times as long.
const { AsyncLocalStorage } = require('node:async_hooks');
const { TestEnvironment } = require('jest-environment-node');

const used = new Set();
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function noteAndRun(...args) {
  used.add(this);
  return run.apply(this, args);
};

module.exports = class extends TestEnvironment {
  async teardown() {
    for (const storage of used) storage.disable();
    used.clear();
    await super.teardown();
  }
};
