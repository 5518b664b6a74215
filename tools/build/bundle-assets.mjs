// Copies the files that a bundle needs besides JavaScript: native packages, and the .proto files that gRPC's packages
// read at run time.
import { cpSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, relative, sep } from 'node:path';
import { readJson } from '../lib/workspace.mjs';

/**
 * The npm packages that must not be bundled. Each loads a native library from its directory in node_modules, so it has
 * to stay a separate package.
 */
export const NATIVE_PACKAGES = ['lmdb'];

/** Dependencies that are needed to build a native package, but not to run it. */
const BUILD_ONLY = new Set(['node-addon-api', 'node-gyp', 'prebuildify-ci']);

/**
 * The folder that Node would load the package `name` from, for a file in `from`. Undefined for an optional package that
 * isn't installed.
 */
function packageFolder(name, from) {
  const lookups = createRequire(join(from, 'package.json')).resolve.paths(name) ?? [];
  return lookups.map((lookup) => join(lookup, name)).find((folder) => existsSync(join(folder, 'package.json')));
}

/**
 * Copies a package and its runtime dependencies into the node_modules folder `modules`, without sources, tests and
 * docs.
 */
export function copyPackage(name, from, modules, seen = new Set()) {
  const folder = packageFolder(name, from);
  if (folder === undefined || seen.has(folder)) return;
  seen.add(folder);
  const manifest = readJson(join(folder, 'package.json'));
  const target = join(modules, name);
  mkdirSync(dirname(target), { recursive: true });
  cpSync(folder, target, {
    recursive: true,
    dereference: true,
    filter: (path) => isRuntimeFile(relative(folder, path)),
  });
  for (const dependency of Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies })) {
    // Don't copy dependencies that are needed only at build time. Also skip `msgpackr-extract`, an optional native
    // add-on that the msgpackr package works without.
    if (BUILD_ONLY.has(dependency) || dependency === 'msgpackr-extract') continue;
    copyPackage(dependency, folder, modules, seen);
  }
}

const NOT_AT_RUN_TIME = new Set([
  'node_modules',
  'src',
  'dependencies',
  'bin',
  'test',
  'tests',
  'docs',
  'dict',
  'util',
  'assets',
  'benchmark',
]);

function isRuntimeFile(path) {
  if (path === '') return true;
  if (NOT_AT_RUN_TIME.has(path.split(sep)[0]) || path.startsWith('.')) return false;
  return (
    !/\.(map|md|ts|mts|cts|gyp|h|cpp)$/.test(path) &&
    !/(^|\/)(rollup\.config|webpack\.config)/.test(path) &&
    !path.endsWith('.min.js')
  );
}

/**
 * Returns an esbuild plugin that makes gRPC's npm packages load their .proto files from copies next to the bundle.
 * Without the plugin, they would look in their directories in node_modules, which are not shipped with the bundle.
 */
export function protoAssets(outdir) {
  return {
    name: 'proto-assets',
    setup(build) {
      build.onLoad(
        { filter: /[\\/](@grpc[\\/]reflection|grpc-health-check)[\\/]build[\\/]src[\\/].*\.js$/ },
        ({ path }) => {
          const code = readFileSync(path, 'utf8');
          if (!code.includes('__dirname')) return undefined;
          const [root] = path.split(/[\\/]build[\\/]src[\\/]/);
          // Locate the .proto files of the gRPC package. The package itself looks for them in `../../proto`, relative
          // to the source file at `path`.
          const proto = join(dirname(path), '../../proto');
          if (!existsSync(proto)) throw new Error(`${path}: its .proto files are not where they were`);
          const place = join('proto-assets', basename(root));
          cpSync(proto, join(outdir, place, 'proto'), { recursive: true, filter: (it) => basename(it) !== 'sample' });
          const here = `require('node:path').join(__dirname, ${JSON.stringify(join(place, 'build', 'src'))})`;
          return { contents: code.replace(/\b__dirname\b/g, here), loader: 'js' };
        },
      );
    },
  };
}

/**
 * Copies static files that a program serves, such as web assets, from npm packages into `outdir`. `assets` maps each
 * output folder to a package and a list of its files. It comes from `synod.assets` in the program's package.json.
 * `from` is the program's project folder. The folder of each package that is used is added to the set `seen`.
 */
export function copyAssets(assets, from, outdir, seen) {
  for (const [place, { package: name, files }] of Object.entries(assets)) {
    const folder = packageFolder(name, from);
    if (folder === undefined) throw new Error(`${name}, of which ${place} is made, is not installed: npm ci`);
    seen.add(folder);
    for (const file of files) cpSync(join(folder, file), join(outdir, place, basename(file)));
  }
}

/** Returns the packages with native code that a bundle imports, according to esbuild's build report (`metafile`). */
export function importedNativePackages(metafile) {
  const imports = Object.values(metafile.outputs).flatMap((output) => output.imports);
  return NATIVE_PACKAGES.filter((name) => imports.some((it) => it.external && it.path === name));
}
