import { isBuiltin } from 'node:module';

const NAMESPACE = 'builtin';

/**
 * An esbuild plugin that makes a CommonJS bundle load Node's built-in modules with `process.getBuiltinModule`. Users
 * can then bundle that file again as an ES module, where `require` doesn't exist. `require` remains as a fallback for
 * runtimes that lack `getBuiltinModule`.
 */
export const builtinsWithoutRequire = {
  name: 'builtins-without-require',
  setup(build) {
    build.onResolve({ filter: /^[a-z]/ }, ({ path, namespace }) => {
      if (!isBuiltin(path)) return undefined;
      if (namespace === NAMESPACE) return { path, external: true };
      return { path: path.replace(/^node:/, ''), namespace: NAMESPACE };
    });
    build.onLoad({ filter: /^/, namespace: NAMESPACE }, ({ path }) => {
      const name = JSON.stringify(`node:${path}`);
      return { contents: `module.exports = process.getBuiltinModule?.(${name}) ?? require(${name});` };
    });
  },
};
