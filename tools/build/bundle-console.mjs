// Builds the console's files for a coordinator to serve: index.html and assets/NAME-HASH.ext, each with a gzipped copy.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { ROOT } from '../lib/workspace.mjs';

const PROJECT = join(ROOT, 'apps/console');
/**
 * The entry points, keyed by their `{{placeholder}}` in index.html. No code is loaded lazily, because the coordinator
 * that served the page may be down by the time that code is needed.
 */
const ENTRIES = { main: 'main.tsx', stream: 'live/shared-worker.ts', style: 'styles/index.css', icon: 'icon.svg' };

/** Builds the console into `outdir`, and returns the `outputs` of esbuild's metafile. */
export async function bundleConsole(outdir) {
  const { outputFiles, metafile } = await build({
    entryPoints: Object.entries(ENTRIES).map(([out, file]) => ({ out, in: join(PROJECT, 'src', file) })),
    entryNames: '[name]-[hash]',
    outdir: join(outdir, 'assets'),
    absWorkingDir: ROOT,
    tsconfig: join(PROJECT, 'tsconfig.lib.json'),
    loader: { '.svg': 'copy' },
    bundle: true,
    minify: true,
    format: 'iife',
    target: ['chrome123', 'firefox124', 'safari17.5'],
    metafile: true,
    write: false,
    logLevel: 'warning',
  });
  mkdirSync(join(outdir, 'assets'), { recursive: true });
  let page = readFileSync(join(PROJECT, 'src/index.html'), 'utf8');
  for (const { path, contents } of outputFiles) {
    writeBoth(path, contents);
    page = page.replace(`{{${basename(path).split('-')[0]}}}`, `/assets/${basename(path)}`);
  }
  writeBoth(join(outdir, 'index.html'), page);
  return metafile.outputs;
}

function writeBoth(path, contents) {
  writeFileSync(path, contents);
  writeFileSync(`${path}.gz`, gzipSync(contents, { level: 9 }));
}
