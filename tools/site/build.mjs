// Builds the site: the manual's pages with VitePress, and the API references with TypeDoc and pdoc.
import { execFileSync } from 'node:child_process';
import { copyFileSync, cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { cached, causeOf } from '../lib/cache.mjs';
import { install, run } from '../lib/ensure.mjs';
import { joinLicences, LICENCES_FILE, licencesOf, pythonLicenceOf } from '../build/licences.mjs';
import { VERSION } from '../lib/version.mjs';
import { ROOT } from '../lib/workspace.mjs';
import { findPython } from '../fetch/python.mjs';
import { API_REFERENCES, findPages, SITE_TOOLS, STAGED_PAGES, stagedPathOf } from './pages.mjs';
import { sourceUrl } from './repository.mjs';

const ICON = join(ROOT, 'apps/console/src/icon.svg');

/**
 * Replaces the folder `output`, which is absolute or relative to the repository, and returns its absolute path. `base`
 * is the site's path on its web server, with a slash at both ends.
 */
export async function buildSite(output, base) {
  const site = resolve(ROOT, output);
  const settings = { base, sourceUrl: sourceUrl() };
  if (settings.sourceUrl === undefined)
    process.stderr.write('synod: links into the source will be plain text. To keep them, set SYNOD_REPOSITORY_URL.\n');
  const pdoc = findPdoc();
  install(SITE_TOOLS);

  await buildPages(site, settings);
  await buildTypeScriptReference(join(site, API_REFERENCES.typescript.folder), base);
  await buildPythonReference(join(site, API_REFERENCES.python.folder), base, pdoc);
  copyFileSync(ICON, join(site, 'icon.svg'));
  copyFileSync(join(ROOT, 'LICENSE'), join(site, 'LICENSE'));
  addLicences(join(site, LICENCES_FILE), pdoc);
  return site;
}

async function buildPages(site, settings) {
  rmSync(STAGED_PAGES, { recursive: true, force: true });
  for (const page of findPages()) cpSync(join(ROOT, page), join(STAGED_PAGES, stagedPathOf(page)));
  const vitepress = join(SITE_TOOLS, 'node_modules/vitepress/bin/vitepress.js');
  const env = { SYNOD_SITE: JSON.stringify({ ...settings, outDir: site }) };
  await build("the manual's pages", process.execPath, [vitepress, 'build', SITE_TOOLS], env);
}

async function buildTypeScriptReference(folder, base) {
  // TypeDoc reads the declarations of the libraries that the client imports.
  const tsc = join(ROOT, 'node_modules/.bin/tsc');
  await build("the client's declarations", tsc, ['--build', 'libs/client/tsconfig.lib.json']);
  // TypeDoc's command line can't set links.
  const options = {
    extends: join(ROOT, 'libs/client/typedoc.json'),
    out: folder,
    favicon: ICON,
    customCss: join(SITE_TOOLS, 'typedoc.css'),
    navigationLinks: { 'The Synod manual': base },
  };
  const optionsFile = join(SITE_TOOLS, 'dist/typedoc.json');
  writeFileSync(optionsFile, JSON.stringify(options));
  await build('the TypeScript reference', join(ROOT, 'node_modules/.bin/typedoc'), ['--options', optionsFile]);
}

async function buildPythonReference(folder, base, { python, packages }) {
  const args = [join(SITE_TOOLS, 'python_reference.py'), folder, base, VERSION];
  await build('the Python reference', python, args, { PYTHONPATH: packages });
}

/** Returns a Python that can import the library, and the folder of pdoc's packages. */
function findPdoc() {
  const { path: python, reason } = findPython();
  if (python === undefined) throw new Error(`the Python reference needs Python with pip and venv: ${reason}`);
  const requirements = join(SITE_TOOLS, 'requirements.txt');
  const version = execFileSync(python, ['--version'], { encoding: 'utf8' });
  try {
    const packages = cached('pdoc', [version, readFileSync(requirements, 'utf8')], ({ tree }) => {
      execFileSync(python, ['-m', 'pip', 'install', '--target', tree, '-r', requirements], { stdio: 'pipe' });
    });
    return { python, packages };
  } catch (error) {
    throw new Error(`installing pdoc failed: ${causeOf(error)}`, { cause: error });
  }
}

/** Adds the generators of the API references, whose scripts are in the site, to the notices of VitePress's bundle. */
function addLicences(file, pdoc) {
  const typedoc = licencesOf({ outputs: {} }, [join(ROOT, 'node_modules/typedoc'), join(ROOT, 'node_modules/lunr')]);
  writeFileSync(file, joinLicences([readFileSync(file, 'utf8'), typedoc, pythonLicenceOf('pdoc', pdoc.packages)]));
}

async function build(subject, program, args, env = {}) {
  process.stderr.write(`synod: building ${subject} …\n`);
  const { status, output } = await run(program, args, { quiet: true, env });
  if (status !== 0) throw new Error(`building ${subject} failed:\n${output}`);
}
