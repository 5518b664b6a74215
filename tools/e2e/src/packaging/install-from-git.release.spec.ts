import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { freeBasePort } from '../harness/ports.js';
import { AppProcess, ROOT } from '../harness/processes.js';
import { commandOf, SnippetRun } from '../harness/snippets.js';
import { RUN_TYPESCRIPT_FILES } from '../harness/typescript-files.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { runToEnd } from '../index.js';

/** An install takes minutes of processor time, and other specs share the processors. This limit only ends a hang. */
const INSTALL_LIMIT_MS = 40 * 60_000;

/** npm clones the repository, so these tests see the last commit, and not uncommitted changes. */
describe('the starts of the manual, installed from git in an empty folder', () => {
  let dev: AppProcess | undefined;
  let run: SnippetRun | undefined;

  afterEach(async () => {
    await run?.close();
    await dev?.end('SIGTERM');
  });

  it.each([
    {
      page: 'docs/using/start-typescript.md',
      command: 'npm init',
      installedIn: 'node_modules/@synod/client',
    },
    { page: 'docs/using/quick-start.md', command: 'npm install -g', installedIn: 'global/lib/node_modules/synod' },
  ])(
    '$page can be followed after one install command',
    async ({ page, command, installedIn }) => {
      const directory = createWorkDirectory('synod-from-git-');
      const prefix = join(directory, 'global');
      const basePort = await freeBasePort();
      const env = {
        ...process.env,
        npm_config_prefix: prefix,
        PATH: [join(prefix, 'bin'), process.env['PATH']].join(delimiter),
        SYNOD_ADDRESS: `127.0.0.1:${String(basePort + 1)}`,
      };
      const install = commandOf(page, command).replace('URL', pathToFileURL(ROOT).href);
      expect(await runToEnd('bash', ['-c', install], { cwd: directory, env })).toMatchObject({
        status: 0,
      });

      const args = ['dev', '--data', join(directory, '.synod'), '--base-port', String(basePort)];
      const apps = join(directory, installedIn, 'dist/apps');
      dev = new AppProcess('cli', 'dev', args, join(directory, 'dev.log'), [], apps);
      await dev.line('ready');
      run = new SnippetRun({ directory, env, prelude: RUN_TYPESCRIPT_FILES });
      expect(await run.follow(page)).toBeGreaterThan(0);
    },
    INSTALL_LIMIT_MS,
  );
});
