// node tools/chromium.mjs: prints the path of a Chromium for the console's tests. It tries CHROMIUM_BIN, the PATH and
// the cache, and then downloads Chromium from the system's package archive without installing it. If all that fails, it
// prints the reason on stderr and exits with status 3.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { aptIn, unpackAll } from './lib/apt.mjs';
import { ROOT } from './lib/workspace.mjs';
import { programInPath, runs } from './servers.mjs';

const CACHE = join(ROOT, 'node_modules/.cache/synod/chromium');
const SHELL = 'chromium-headless-shell';
const NAMES = [SHELL, 'chromium', 'chromium-browser', 'google-chrome'];

/** Returns `{ path }`, or `{ reason }` if no Chromium is available. */
export function findChromium() {
  const works = (path) => path !== undefined && runs(path, ['--version']);
  const { CHROMIUM_BIN: given } = process.env;
  if (given) return works(given) ? { path: given } : { reason: `CHROMIUM_BIN is ${given}, which does not run` };
  const inPath = NAMES.map(programInPath).find(works);
  if (inPath !== undefined) return { path: inPath };
  const path = join(CACHE, SHELL);
  try {
    if (!existsSync(path)) fetchChromium();
    return works(path) ? { path } : { reason: 'the fetched Chromium does not run here' };
  } catch (error) {
    const why = String(error.stderr || error.message)
      .trim()
      .split('\n')
      .at(-1);
    return { reason: `no Chromium in the PATH, and fetching it failed: ${why}` };
  }
}

/**
 * Downloads Chromium, the libraries that it needs and this system lacks, and a font. Without a font, Chromium renders
 * all text with zero size.
 */
function fetchChromium() {
  const work = mkdtempSync(join(tmpdir(), 'synod-chromium-'));
  mkdirSync(join(CACHE, '..'), { recursive: true });
  const aside = mkdtempSync(`${CACHE}-`);
  try {
    const apt = aptIn(work);
    const plan = String(apt('install', '--simulate', '--no-install-recommends', SHELL));
    // Find the packages that apt would newly install. The pattern skips upgrades, whose lines have `[old version]`
    // between the name and the parenthesis.
    const missing = [...plan.matchAll(/^Inst (\S+) \(/gm)].map(([, name]) => name);
    apt('download', ...new Set([SHELL, 'chromium-common', 'fonts-liberation', ...missing]));
    unpackAll(work, aside);
    const fonts = `<fontconfig><dir>${CACHE}/usr/share/fonts</dir><cachedir>${CACHE}/font-cache</cachedir></fontconfig>\n`;
    writeFileSync(join(aside, 'fonts.conf'), fonts);
    writeFileSync(join(aside, SHELL), startScript(), { mode: 0o755 });
    // Rename into place, so that a concurrent run sees either the complete cache or none.
    if (!existsSync(CACHE)) renameSync(aside, CACHE);
  } finally {
    for (const folder of [work, aside]) rmSync(folder, { recursive: true, force: true });
  }
}

function startScript() {
  const libraries = readdirSync('/usr/lib')
    .filter((name) => name.endsWith('-gnu'))
    .flatMap((name) => [`lib/${name}`, `usr/lib/${name}`, `usr/lib/${name}/pulseaudio`]);
  return `#!/bin/sh
export LD_LIBRARY_PATH="${['usr/lib/chromium', ...libraries].map((folder) => join(CACHE, folder)).join(':')}"
export FONTCONFIG_FILE="${CACHE}/fonts.conf"
exec "${CACHE}/usr/lib/chromium/${SHELL}" "$@"
`;
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href) {
  const { path, reason } = findChromium();
  if (path) process.stdout.write(`${path}\n`);
  else {
    process.stderr.write(`${reason}\n`);
    process.exitCode = 3;
  }
}
