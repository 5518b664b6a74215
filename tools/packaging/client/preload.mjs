import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { ROOT } from '../../lib/workspace.mjs';

/**
 * Builds `@synod/client/bullmq/register` into the package's folder `target`. Users also name it by an absolute path,
 * for which Node ignores `exports`. So the file is where that name says, and is CommonJS despite its extension.
 */
export async function buildPreload(source, target) {
  const mainEntryPoint = {
    name: 'main-entry-point',
    setup(build) {
      build.onResolve({ filter: /^(\.\.\/)+index\.js$/ }, () => ({ path: '../index.cjs', external: true }));
    },
  };
  await build({
    entryPoints: [join(source, 'register.ts'), join(source, 'move-copy.ts')],
    outdir: target,
    absWorkingDir: ROOT,
    bundle: true,
    platform: 'node',
    format: 'cjs',
    target: 'node20',
    define: { 'import.meta.filename': '__filename' },
    plugins: [mainEntryPoint],
    logLevel: 'warning',
  });
  writeFileSync(join(target, 'package.json'), '{ "type": "commonjs" }\n');
  writeFileSync(join(target, 'register.d.ts'), 'export {};\n');
  // Unlike `--require`, `--import` adds no extension to a path.
  writeFileSync(join(target, 'register'), "require('./register.js');\n");
}
