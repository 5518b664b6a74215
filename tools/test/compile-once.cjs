// Jest compiles each module anew for each test file that loads it: a sixth of the time of the unit tests. A script belongs to no context, so here
// a worker compiles a module once, and only runs it anew in each file's own context.
const vm = require('node:vm');

const { compileFunction } = vm;
const scripts = new Map();

vm.compileFunction = (code, parameters = [], options = {}) => {
  const { filename, parsingContext } = options;
  // A first line with #! is allowed only at the very start of a script.
  if (parsingContext === undefined || code.startsWith('#!')) return compileFunction(code, parameters, options);
  const key = `${filename}(${parameters.join()})`;
  if (scripts.get(key)?.code !== code) {
    const script = new vm.Script(`(function (${parameters.join()}) {\n${code}\n})`, { filename, lineOffset: -1 });
    scripts.set(key, { code, script });
  }
  return scripts.get(key).script.runInContext(parsingContext);
};
