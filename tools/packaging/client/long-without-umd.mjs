/**
 * An esbuild plugin that answers `require('long')` with the package's ES module instead of its UMD file. When users
 * bundle our bundle again, webpack takes the AMD branch of a UMD wrapper, which replaces the exports of the whole file.
 */
export const longWithoutUmd = {
  name: 'long-without-umd',
  setup(build) {
    build.onResolve({ filter: /^long$/ }, ({ kind, resolveDir }) =>
      kind === 'require-call' ? { path: 'long', namespace: 'long-without-umd', pluginData: resolveDir } : undefined,
    );
    build.onLoad({ filter: /^/, namespace: 'long-without-umd' }, ({ pluginData: resolveDir }) => ({
      contents: "import Long from 'long';\nmodule.exports = Long;",
      resolveDir,
    }));
  },
};
