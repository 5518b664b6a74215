import { spawnSync } from 'node:child_process';
import { delimiter, dirname, join } from 'node:path';
import { freeBasePort } from '../harness/ports.js';
import { AppProcess, ROOT } from '../harness/processes.js';
import { SnippetRun } from '../harness/snippets.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { findPython } from '../worker-conformance/commands.js';

const START = 'docs/using/start-python.md';
const PAGE = 'docs/using/python.md';
export const PACKAGE = 'sdks/python';
export const PYTHON = findPython() ?? '';

/**
 * Declares a test that follows the start with Python in an empty folder, and then the guide, which builds on it.
 * `createSource` returns what pip installs the library from.
 */
export function followPythonPage(sourceName: string, createSource: () => Promise<string>): void {
  (PYTHON ? describe : describe.skip)(`${START} and ${PAGE}, in an empty folder (needs Python)`, () => {
    let dev: AppProcess;
    let address: string;
    let run: SnippetRun | undefined;

    beforeAll(async () => {
      const data = createWorkDirectory('synod-dev-');
      const basePort = await freeBasePort();
      const args = [
        'dev',
        '--coordinators',
        '1',
        '--agents',
        '0',
        '--data',
        join(data, '.synod'),
        '--base-port',
        String(basePort),
      ];
      dev = new AppProcess('cli', 'dev', args, join(data, 'dev.log'));
      await dev.line('ready');
      address = `127.0.0.1:${String(basePort + 1)}`;
    });

    afterEach(() => run?.close());

    afterAll(() => dev.end('SIGTERM'));

    it(`installed from ${sourceName}, the examples do what the page shows, and pass mypy in strict mode`, async () => {
      const directory = createWorkDirectory('synod-python-');
      const source = await createSource();
      run = new SnippetRun({
        directory,
        env: {
          ...process.env,
          PATH: [dirname(PYTHON), process.env['PATH']].join(delimiter),
          SYNOD_ADDRESS: address,
          SYNOD_TEST_COMMAND: `node ${JSON.stringify(join(ROOT, 'apps/cli/bin/synod.cjs'))}`,
        },
        prelude: 'synod() { eval "$SYNOD_TEST_COMMAND" \'"$@"\'; }',
        placeholders: { 'RELEASE/synod-[*].whl': source },
      });
      await expect(run.follow(START)).resolves.toBe(4);
      await expect(run.follow(PAGE)).resolves.toBe(3);

      const mypy = ['-m', 'mypy', '--strict', '--no-color-output', '--python-executable', '.venv/bin/python'];
      const { stdout } = spawnSync(PYTHON, [...mypy, 'app.py', 'flow.py', 'handlers.py', 'remote.py'], {
        cwd: directory,
        encoding: 'utf8',
      });
      expect(stdout).toMatch(/^Success/);
    });
  });
}
