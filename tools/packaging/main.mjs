// npm run package: builds all packages into dist/packages. The .deb is skipped if dpkg-deb is not installed.
import { ensure, fail, nx, run } from '../lib/ensure.mjs';
import { PROGRAMS } from '../lib/packing.mjs';

await ensure();
const projects = [...PROGRAMS, 'client'].join(',');
const { status } = await nx(['run-many', '-t', 'package', '-p', projects, '--output-style=static'], { quiet: true });
if (status !== 0) fail('packing failed: see the messages above.');
process.stdout.write(`dist/packages/synod-{${projects}}-*.tgz\n`);
if ((await run('dpkg-deb', ['--version'], { quiet: true })).status === 0)
  process.exitCode = (await run(process.execPath, ['tools/packaging/deb.mjs'])).status;
else process.stderr.write('synod: no .deb was made, as dpkg-deb is not installed\n');
