// Jest's Node environment, with workarounds for problems that slow tests down several times.
const { AsyncLocalStorage } = require('node:async_hooks');
const v8 = require('node:v8');
const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');
const { compileModulesOnce } = require('./compile-once.cjs');

compileModulesOnce();

// V8 optimises the same functions again in each test file, and most files end before that pays. With these flags it
// optimises only code that runs for long, which saves a tenth of the time.
const OPTIMISE_LATE = process.versions.node.startsWith('20.')
  ? ['--interrupt-budget=1000000']
  : ['--invocation-count-for-maglev=3000', '--invocation-count-for-turbofan=30000'];
if (process.versions.bun === undefined) for (const flag of OPTIMISE_LATE) v8.setFlagsFromString(flag);

// Jest creates an AsyncLocalStorage for each test file and never disables it. Node 20 propagates every enabled one to
// each new promise, so after a hundred test files, asynchronous code runs five to thirty times slower. This set tracks
// the storages in use, so that they can be disabled.
const usedStorages = new Set();
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function recordAndRun(...args) {
  usedStorages.add(this);
  return run.apply(this, args);
};

const { createContext } = vm;

module.exports = class extends TestEnvironment {
  constructor(...args) {
    // In Jest's own context every access to a global such as `Math` goes through an interceptor, which makes computing
    // four to twenty times slower. This context has an ordinary global object.
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(...args);
    } finally {
      vm.createContext = createContext;
    }
  }

  async teardown() {
    for (const storage of usedStorages) storage.disable();
    usedStorages.clear();
    await super.teardown();
  }
};
