/**
 * Returns an esbuild plugin that substitutes source files. `files` maps a file's path to the text that is bundled
 * instead of the file's content. The plugin adds the path of each file that it substitutes to `loaded`.
 */
function replaceFiles(files, loaded = new Set()) {
  return {
    name: 'mutant',
    setup(plugins) {
      plugins.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const contents = files[path];
        if (contents === undefined) return undefined;
        loaded.add(path);
        return { contents, loader: 'ts' };
      });
    },
  };
}

module.exports = { replaceFiles };
