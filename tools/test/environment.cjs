// Jest's environment for Node, without three things that make it slow. The third is in compile-once.cjs.
const { AsyncLocalStorage } = require('node:async_hooks');
const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');
require('./compile-once.cjs');

// Jest makes an AsyncLocalStorage for each test file and never disables it, and Node 20 hands every one of them on to each new promise. After a
// hundred files in one worker, code that awaits much took five to thirty times as long.
const used = new Set();
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function noteAndRun(...args) {
  used.add(this);
  return run.apply(this, args);
};

const { createContext } = vm;

module.exports = class extends TestEnvironment {
  constructor(...args) {
    // In the context that Jest would make, each look at a global such as `Math` goes through a proxy: code that computes took four to twenty times
    // as long. This one has an ordinary global object.
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(...args);
    } finally {
      vm.createContext = createContext;
    }
  }

  async teardown() {
    for (const storage of used) storage.disable();
    used.clear();
    await super.teardown();
  }
};
