// node tools/packaging/client/main.mjs: builds the npm package @synod/client as dist/packages/synod-client-VERSION.tgz.
// Its dependencies are bundled, so it installs without a registry and uses the gRPC library that it was tested with.
// ESM and CommonJS share one copy of the code. The type declarations are one self-contained file. With --unpacked, it
// leaves the package's files in dist/client instead, which the repository's own package exports.
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { build } from 'esbuild';
import { builtinsWithoutRequire } from './builtins-without-require.mjs';
import { bundlerHazardsIn } from './bundler-hazards.mjs';
import { keepOnlyClassNames } from './class-names.mjs';
import { licencesOf } from '../../build/licences.mjs';
import { longWithoutUmd } from './long-without-umd.mjs';
import { packedReadme } from '../../lib/packing.mjs';
import { buildPreload } from './preload.mjs';
import { ROOT, readJson } from '../../lib/workspace.mjs';

const source = join(ROOT, 'libs/client');
const { version, description, license, engines = {} } = readJson(join(source, 'package.json'));
const packages = join(ROOT, 'dist/packages');
const staging = join(packages, '.staging-client');
const target = join(staging, 'package');
const ENTRIES = ['index', 'testing'];
/** The entry points that need another package, with that package's name. */
const INTEGRATIONS = { opentelemetry: '@opentelemetry/api', bullmq: 'bullmq', 'bullmq-move': 'bullmq' };
const CLUSTER_RULES = "export { clusterRules } from './testing/cluster-rules.ts';";

rmSync(staging, { recursive: true, force: true });
mkdirSync(target, { recursive: true });
try {
  const metafile = await bundleCode();
  for (const [name, peer] of Object.entries(INTEGRATIONS)) await buildIntegration(name, peer);
  checkBundlable();
  await buildPreload(join(source, 'src/bullmq/preload'), join(target, 'bullmq'));
  bundleTypes();
  await buildMoveCommand();
  writeFileSync(join(target, 'package.json'), `${JSON.stringify(manifest(), null, 2)}\n`);
  writeFileSync(join(target, 'THIRD_PARTY_LICENSES.txt'), licencesOf(metafile));
  writeFileSync(
    join(target, 'README.md'),
    packedReadme(readFileSync(join(source, 'README.md'), 'utf8'), 'libs/client'),
  );
  copyFileSync(join(ROOT, 'LICENSE'), join(target, 'LICENSE'));
  if (process.argv.includes('--unpacked')) moveTo(join(ROOT, 'dist/client'));
  else pack();
} finally {
  rmSync(staging, { recursive: true, force: true });
}

function moveTo(folder) {
  rmSync(folder, { recursive: true, force: true });
  renameSync(target, folder);
}

function pack() {
  // The package must pass publint's strict rules and npm's own packing.
  execFileSync(process.execPath, [join(ROOT, 'node_modules/publint/src/cli.js'), 'run', target, '--strict'], {
    stdio: 'inherit',
  });
  const npm = process.platform === 'win32' ? 'npm.cmd' : 'npm';
  execFileSync(npm, ['pack', target, '--pack-destination', staging, '--silent'], { stdio: ['ignore', 'ignore', 2] });
  const archive = `synod-client-${version}.tgz`;
  renameSync(join(staging, archive), join(packages, archive));
  process.stdout.write(`${relative(ROOT, join(packages, archive))}\n`);
}

function manifest() {
  return {
    name: '@synod/client',
    version,
    description,
    license,
    type: 'module',
    sideEffects: ['./bullmq/register.js'],
    engines: { node: engines.node ?? readJson(join(ROOT, 'package.json')).engines.node },
    main: './index.cjs',
    types: './index.d.ts',
    bin: { 'synod-move': './synod-move.cjs' },
    exports: {
      '.': entry('index'),
      './testing': entry('testing'),
      './opentelemetry': entry('opentelemetry'),
      './bullmq/move': entry('bullmq-move'),
      './bullmq': entry('bullmq'),
      './bullmq/register': { types: './bullmq/register.d.ts', default: './bullmq/register.js' },
      './package.json': './package.json',
    },
    // A narrower range of bullmq would keep npm from installing the client beside BullMQ 5. `useSynod` checks the version.
    peerDependencies: { '@opentelemetry/api': '^1.4.0', bullmq: '*' },
    peerDependenciesMeta: { '@opentelemetry/api': { optional: true }, bullmq: { optional: true } },
  };
}

function entry(name) {
  return {
    import: { types: `./${name}.d.ts`, default: `./${name}.js` },
    require: { types: `./${name}.d.cts`, default: `./${name}.cjs` },
  };
}

/**
 * Bundles the client into one CommonJS file that serves both the main and the `testing` entry point. The ES modules
 * only re-export from that file. So each class exists once, and `instanceof` works however the class was imported.
 */
async function bundleCode() {
  // The coordinator's validation is half as large as the client, so only the `testing` entry point loads it.
  const emptyClusterRules = {
    name: 'empty-cluster-rules',
    setup(build) {
      build.onLoad({ filter: /cluster-rules\.ts$/ }, () => ({ contents: 'export const clusterRules = {};' }));
    },
  };
  const entries = ENTRIES.map((name) => `export * as ${name} from './${name}.ts';`);
  const client = await bundle('client.cjs', [...entries, CLUSTER_RULES].join('\n'), { plugins: [emptyClusterRules] });
  // re2js has a method named `eval`, which `checkBundlable` can't tell from the global function.
  const rules = await bundle('cluster-rules.cjs', CLUSTER_RULES, { mangleProps: /^eval$/ });
  writeEntryPoint('index');
  writeEntryPoint('testing', "Object.assign(all.clusterRules, require('./cluster-rules.cjs').clusterRules);\n");
  return { outputs: { ...client.outputs, ...rules.outputs } };
}

async function bundle(file, contents, { plugins = [], mangleProps }) {
  const { metafile } = await build({
    stdin: { contents, resolveDir: join(source, 'src') },
    outfile: join(target, file),
    absWorkingDir: ROOT,
    bundle: true,
    platform: 'node',
    format: 'cjs',
    target: 'node20',
    keepNames: true,
    mangleProps,
    inject: [join(source, 'src/real-time/globals.ts')],
    // grpc-js looks beside itself for the .proto files of services that the client never loads. A user's bundler would
    // try to follow those paths, and an ES module has no `__dirname`.
    define: { __dirname: '""' },
    plugins: [builtinsWithoutRequire, longWithoutUmd, ...plugins],
    legalComments: 'none',
    metafile: true,
    logLevel: 'warning',
  });
  keepOnlyClassNames(join(target, file));
  return metafile;
}

function writeEntryPoint(name, setUp = '') {
  // Generate the `require` and the export as two statements. Given `module.exports = require(…)`, Node would scan the
  // whole bundle for export names, which takes longer than running the bundle.
  writeFileSync(
    join(target, `${name}.cjs`),
    `const all = require('./client.cjs');\n\n${setUp}module.exports = all.${name};\n`,
  );
  const names = exportsOf(join(target, `${name}.cjs`)).sort();
  const text = `import entry from './${name}.cjs';\n\nexport const { ${names.join(', ')} } = entry;\n`;
  writeFileSync(join(target, `${name}.js`), text);
}

/**
 * Builds an entry point apart from the rest, so that only its users need the package `peer`. That package is not
 * bundled, because the entry point must work on the program's own copy.
 */
async function buildIntegration(name, peer) {
  for (const [format, end] of [
    ['esm', 'js'],
    ['cjs', 'cjs'],
  ]) {
    const mainEntryPoint = {
      name: 'main-entry-point',
      setup(build) {
        build.onResolve({ filter: /^(\.\.?\/)+index\.js$/ }, () => ({ path: `./index.${end}`, external: true }));
      },
    };
    await build({
      entryPoints: [join(source, `src/${name}.ts`)],
      outfile: join(target, `${name}.${end}`),
      absWorkingDir: ROOT,
      bundle: true,
      platform: 'node',
      format,
      target: 'node20',
      external: [peer],
      plugins: [mainEntryPoint],
      logLevel: 'warning',
    });
  }
}

/** Builds the command `synod-move`, which calls the entry point `bullmq/move`. */
async function buildMoveCommand() {
  const moveEntryPoint = {
    name: 'move-entry-point',
    setup(build) {
      build.onResolve({ filter: /\/bullmq-move\.js$/ }, () => ({ path: './bullmq-move.cjs', external: true }));
    },
  };
  await build({
    entryPoints: [join(source, 'src/bullmq/move/command.ts')],
    outfile: join(target, 'synod-move.cjs'),
    absWorkingDir: ROOT,
    bundle: true,
    platform: 'node',
    target: 'node20',
    banner: { js: '#!/usr/bin/env node' },
    plugins: [moveEntryPoint],
    logLevel: 'warning',
  });
}

/** Fails if the package's code has anything that a user's bundler would misread, such as a dependency's UMD wrapper. */
function checkBundlable() {
  for (const file of readdirSync(target)) {
    const hazards = bundlerHazardsIn(readFileSync(join(target, file), 'utf8'));
    if (hazards.length > 0) throw new Error(`bundlers would misread ${file} of @synod/client:\n${hazards.join('\n')}`);
  }
}

/** The names that a CommonJS module exports when Node loads it. */
function exportsOf(file) {
  const code = `process.stdout.write(JSON.stringify(Object.keys(require(${JSON.stringify(file)}))))`;
  return JSON.parse(execFileSync(process.execPath, ['-e', code], { encoding: 'utf8' }));
}

/**
 * Merges the client's type declarations into one file, leaving out those marked `@internal`. Fails if that file refers
 * to another package or to a generated protobuf type.
 */
function bundleTypes() {
  const emitted = join(staging, 'emitted');
  const emitConfig = join(staging, 'tsconfig.emit.json');
  const rollConfig = join(staging, 'tsconfig.roll.json');
  writeJson(emitConfig, {
    extends: join(ROOT, 'tsconfig.base.json'),
    compilerOptions: {
      types: ['node'],
      typeRoots: [join(ROOT, 'node_modules/@types')],
      skipLibCheck: true,
      stripInternal: true,
      composite: false,
      incremental: false,
      declarationMap: false,
      outDir: emitted,
      rootDir: join(ROOT, 'libs'),
    },
    files: [
      'client/src/testing.ts',
      ...Object.keys(INTEGRATIONS).map((name) => `client/src/${name}.ts`),
      'client/src/index.ts',
      'base/src/index.ts',
      'rpc/src/index.ts',
    ].map((file) => join(ROOT, 'libs', file)),
  });
  node('@typescript/native/bin/tsc', '-p', emitConfig);
  const declared = (lib) => join(emitted, lib, 'src/index.d.ts');
  const noWire = join(staging, 'wire.d.ts');
  writeFileSync(noWire, 'export {};\n');
  writeJson(rollConfig, {
    compilerOptions: {
      // Leave out ambient types. The generator doesn't need them, and walking the declarations of Node and gRPC would
      // take it a minute.
      types: [],
      lib: ['es2023', 'es2024.string'],
      skipLibCheck: true,
      target: 'es2023',
      module: 'nodenext',
      moduleResolution: 'nodenext',
      strict: true,
      // Wire and gRPC types are not part of the client's public API, so their packages are mapped to an empty module. A
      // check below fails the build if the output still refers to them.
      paths: {
        '@synod/base': [declared('base')],
        '@synod/rpc': [declared('rpc')],
        '@synod/wire': [noWire],
        '@grpc/*': [noWire],
      },
    },
    files: [declared('client')],
  });
  const out = join(target, 'index.d.ts');
  const flags = ['--no-check', '--silent', '--no-banner', '--export-referenced-types=false'];
  node(
    'dts-bundle-generator/dist/bin/dts-bundle-generator.js',
    '--project',
    rollConfig,
    ...flags,
    '--out-file',
    out,
    declared('client'),
  );
  const text = readFileSync(out, 'utf8');
  const leaks = text.match(/^import .*|\bWire[A-Z]\w*|@grpc|\bCalls\b(?= *[,;:)])/gm);
  if (leaks !== null) {
    process.stderr.write(`the types of @synod/client name what users can't have: ${[...new Set(leaks)].join(', ')}\n`);
    process.exit(1);
  }
  copyFileSync(out, join(target, 'index.d.cts'));
  // The declarations of the other entry points must import their types from the main one. If two files declared a
  // class, TypeScript would treat the two as incompatible types.
  for (const name of ['testing', ...Object.keys(INTEGRATIONS)]) {
    const declarations = readFileSync(join(emitted, `client/src/${name}.d.ts`), 'utf8');
    for (const [end, codeEnd] of [
      ['ts', 'js'],
      ['cts', 'cjs'],
    ]) {
      const entryPointOf = (_import, file) => ` from './${file in INTEGRATIONS ? file : 'index'}.${codeEnd}'`;
      writeFileSync(join(target, `${name}.d.${end}`), declarations.replace(/ from '\.+\/(.*)\.js'/g, entryPointOf));
    }
  }
}

function node(script, ...args) {
  execFileSync(process.execPath, [join(ROOT, 'node_modules', script), ...args], { stdio: ['ignore', 2, 2] });
}

function writeJson(file, value) {
  writeFileSync(file, JSON.stringify(value, null, 2));
}
