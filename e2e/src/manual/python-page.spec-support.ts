import { spawnSync } from 'node:child_process';
import { delimiter, dirname, join } from 'node:path';
import { freeBasePort } from '../harness/ports.js';
import { AppProcess, ROOT } from '../harness/processes.js';
import { SnippetRun } from '../harness/snippets.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { findPython } from '../worker-conformance/commands.js';

const PAGE = 'docs/using/python.md';
export const PACKAGE = 'sdks/python';
export const PYTHON = findPython() ?? '';

/**
 * Declares a test that follows the manual's page on Python in an empty virtual environment. `createSource` returns what
 * pip installs the library from.
 */
export function followPythonPage(sourceName: string, createSource: () => Promise<string>): void {
  (PYTHON ? describe : describe.skip)(`${PAGE}, in an empty virtual environment (needs Python)`, () => {
    let dev: AppProcess;
    let address: string;
    let run: SnippetRun | undefined;

    beforeAll(async () => {
      const data = createWorkDirectory('synod-dev-');
      const basePort = await freeBasePort();
      const args = ['dev', '--agents', '0', '--data', join(data, '.synod'), '--base-port', String(basePort)];
      dev = new AppProcess('cli', 'dev', args, join(data, 'dev.log'));
      await dev.line('ready');
      address = [1, 2, 3].map((offset) => `127.0.0.1:${String(basePort + offset)}`).join(',');
    });

    afterEach(() => run?.close());

    afterAll(() => dev.end('SIGTERM'));

    it(`installed from ${sourceName}, the examples do what the page shows, and pass mypy in strict mode`, async () => {
      const directory = createWorkDirectory('synod-python-');
      run = new SnippetRun({
        directory,
        env: {
          ...process.env,
          PATH: [dirname(PYTHON), process.env['PATH']].join(delimiter),
          SYNOD_ADDRESS: address,
          SYNOD_TEST_COMMAND: `node ${JSON.stringify(join(ROOT, 'apps/cli/bin/synod.cjs'))}`,
        },
        prelude: 'synod() { eval "$SYNOD_TEST_COMMAND" \'"$@"\'; }',
        placeholders: { SOURCE: await createSource() },
      });
      await expect(run.follow(PAGE)).resolves.toBe(6);

      const mypy = ['-m', 'mypy', '--strict', '--no-color-output', '--python-executable', '.venv/bin/python'];
      const { stdout } = spawnSync(PYTHON, [...mypy, 'app.py', 'flow.py', 'handlers.py', 'remote.py'], {
        cwd: directory,
        encoding: 'utf8',
      });
      expect(stdout).toMatch(/^Success/);
    });
  });
}
