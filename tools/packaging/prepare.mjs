// The `prepare` and `prepack` script. It builds the programs and the client library when this folder is packed, as for
// `npm install git+…`, `npm install -g .` and `npm pack`. The root package exports the library, so that
// `npm install @synod/client@git+…` gives a project both the library and the `synod` command.
// npm also runs this script during ordinary development in a checkout. In that case it does nothing, because
// `npm start` and `npm test` build what they need.
import { fail, install, requireNode, run } from '../lib/ensure.mjs';
import { mustBuild, PROGRAMS } from '../lib/packing.mjs';

// Refuse a global install from git that lacks --install-links. npm would report success, but would install only a
// symlink to a temporary clone that it then deletes.
const { _PACOTE_NO_PREPARE_: fromGit, npm_config_global: isGlobal, npm_config_install_links: copies } = process.env;
if (fromGit !== undefined && isGlobal === 'true' && copies !== 'true')
  fail('npm installs globally from git only with one more flag: npm install -g --install-links git+…');

// Yarn 1 would leave the programs' native packages out. `engines` in package.json refuses it sooner, unless it is ignored.
if (process.env.npm_config_user_agent?.startsWith('yarn/1.') && process.env.npm_command === undefined)
  fail("Yarn 1 can't install Synod from git. Add the tarballs of a release: see docs/operating/install.md.");

if (mustBuild(process.env)) {
  // These npm settings are meant for the install that invoked this script. They must not affect our install of the
  // build tools.
  for (const name of ['global', 'location', 'prefix', 'omit', 'dry_run']) delete process.env[`npm_config_${name}`];
  process.env.npm_config_include = 'dev';
  requireNode();
  install();
  for (const app of PROGRAMS) {
    const { status } = await run(process.execPath, ['tools/build/bundle.mjs', app], { stdout: false });
    if (status !== 0) fail(`${app} could not be built: see the messages above.`);
  }
  const { status } = await run(process.execPath, ['tools/packaging/client/main.mjs', '--unpacked'], { stdout: false });
  if (status !== 0) fail('the client library could not be built: see the messages above.');
}
