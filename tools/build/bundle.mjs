// node tools/build/bundle.mjs APP: bundles an app or a tool and its dependencies into dist/<its folder>/<entry>.cjs,
// which runs with only Node installed. In the app's package.json, `synod.entries` lists the entry points,
// `synod.assets` lists files to copy from packages, `synod.folders` lists the app's own folders to copy, and
// `synod.console` names the output folder for the console. Imported native packages and the app's systemd unit files
// are copied too.
import { copyFileSync, cpSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { NATIVE_PACKAGES, copyAssets, copyPackage, importedNativePackages, protoAssets } from './bundle-assets.mjs';
import { addCodeCache } from './bundle-code-cache.mjs';
import { bundleConsole } from './bundle-console.mjs';
import { LICENCES_FILE, licencesOf } from './licences.mjs';
import { PROGRAMS } from '../lib/packing.mjs';
import { ROOT, projects } from '../lib/workspace.mjs';

const [app] = process.argv.slice(2);
const project = projects().find(({ name }) => name === app);
if (project === undefined) {
  process.stderr.write('usage: node tools/build/bundle.mjs APP, where APP is the name of a project\n');
  process.exit(2);
}

const { manifest } = project;
const folder = join(ROOT, project.root);
const declared = Object.entries(manifest.synod?.entries ?? { main: 'src/main.ts' });
const entries = declared.filter(([, file]) => existsSync(join(folder, file)));
const outdir = join(ROOT, 'dist', project.root);

rmSync(outdir, { recursive: true, force: true });
mkdirSync(outdir, { recursive: true });
const { metafile } = await build({
  entryPoints: entries.map(([out, file]) => ({ out, in: join(folder, file) })),
  outdir,
  outExtension: { '.js': '.cjs' },
  absWorkingDir: ROOT,
  bundle: true,
  platform: 'node',
  format: 'cjs',
  target: 'node20',
  // These programs run from V8's code cache, where dynamic import() doesn't work.
  supported: { 'dynamic-import': !PROGRAMS.includes(app) },
  sourcemap: 'linked',
  sourcesContent: false,
  metafile: true,
  logLevel: 'warning',
  // Playwright can't be bundled, because it reads files from its own package. The benchmarks load it from the checkout.
  external: [...NATIVE_PACKAGES, 'playwright-core'],
  plugins: [protoAssets(outdir)],
});

if (PROGRAMS.includes(app)) for (const [out] of entries) addCodeCache(join(outdir, `${out}.cjs`));

const copied = new Set();
for (const name of importedNativePackages(metafile))
  copyPackage(name, importerOf(name), join(outdir, 'node_modules'), copied);
copyAssets(manifest.synod?.assets ?? {}, folder, outdir, copied);
for (const name of manifest.synod?.folders ?? []) cpSync(join(folder, name), join(outdir, name), { recursive: true });
const ofConsole =
  manifest.synod?.console === undefined ? {} : await bundleConsole(join(outdir, manifest.synod.console));
writeFileSync(join(outdir, LICENCES_FILE), licencesOf({ outputs: { ...metafile.outputs, ...ofConsole } }, copied));
for (const unit of readdirSync(folder).filter((name) => name.endsWith('.service')))
  copyFileSync(join(folder, unit), join(outdir, unit));

writeFileSync(
  join(outdir, 'package.json'),
  `${JSON.stringify({ name: `synod-${app}`, version: manifest.version, license: manifest.license, private: true, type: 'commonjs', bin: { [app === 'cli' ? 'synod' : `synod-${app}`]: 'main.cjs' } }, null, 2)}\n`,
);
for (const [file, { bytes }] of Object.entries(metafile.outputs)) {
  if (file.endsWith('.cjs')) process.stdout.write(`${file}  ${Math.ceil(bytes / 1024)} KiB\n`);
}

/** Returns the folder of a file that imports the package `name`, from which the package's location can be resolved. */
function importerOf(name) {
  const [input] =
    Object.entries(metafile.inputs).find(([, { imports }]) => imports.some((it) => it.path === name)) ?? [];
  return join(ROOT, input, '..');
}
