// Jest loads every module again for each test file, and V8 compiles it again each time. That is a fifth of the time of
// a typical test file. With this change, a worker compiles each module once. The module still runs again for each test
// file, in that file's own context, so test files share no state.
const vm = require('node:vm');

const { compileFunction } = vm;

/** The compiled modules of this process, by file name. */
const scripts = new Map();

/** Replaces `vm.compileFunction`, with which jest compiles modules. */
function compileModulesOnce() {
  vm.compileFunction = (source, parameters, options) => {
    if (options?.parsingContext === undefined || source.startsWith('#!')) {
      return compileFunction(source, parameters, options);
    }
    return scriptOf(source, parameters, options.filename).runInContext(options.parsingContext);
  };
}

function scriptOf(source, parameters, filename) {
  const compiled = scripts.get(filename);
  if (compiled?.source === source) return compiled.script;
  // The function's header has a line of its own, so that positions in stack traces stay right.
  const script = new vm.Script(`(function (${parameters.join(', ')}) {\n${source}\n})`, { filename, lineOffset: -1 });
  scripts.set(filename, { source, script });
  return script;
}

module.exports = { compileModulesOnce };
