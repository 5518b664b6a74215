import { execFile, spawnSync } from 'node:child_process';
import { cpSync, readdirSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { freeBasePort } from './harness/ports.js';
import { AppProcess, ROOT } from './harness/processes.js';
import { SnippetRun } from './harness/snippets.js';
import { createWorkDirectory } from './harness/work-directory.js';
import { findPython } from './worker-conformance/commands.js';

const PAGE = 'docs/using/python.md';
const PACKAGE = 'sdks/python';
/** The tests download packages, which can take much longer than anything that the cluster does. */
const DOWNLOAD_LIMIT_MS = 600_000;

const execute = promisify(execFile);

const PYTHON = findPython() ?? '';

/** Builds a source distribution, and a wheel from it. Returns the wheel's path. */
async function buildWheel(): Promise<string> {
  const directory = createWorkDirectory('synod-wheel-');
  await execute(PYTHON, ['-m', 'build', '--outdir', directory, join(ROOT, PACKAGE)]);
  return join(directory, readdirSync(directory).find((name) => name.endsWith('.whl')) ?? '');
}

/** Commits the package to a new repository, so that uncommitted changes are tested too. Returns its URL for pip. */
async function createRepository(): Promise<string> {
  const directory = createWorkDirectory('synod-git-');
  const git = (...args: string[]) => execute('git', args, { cwd: directory });
  for (const path of [PACKAGE, '.gitignore']) cpSync(join(ROOT, path), join(directory, path), { recursive: true });
  await git('init');
  await git('add', '.');
  await git('-c', 'user.name=Test', '-c', 'user.email=test@example.com', 'commit', '--no-gpg-sign', '-m', 'Add it');
  return `git+${pathToFileURL(directory).href}#subdirectory=${PACKAGE}`;
}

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

  it.each([
    ['a wheel', buildWheel],
    ['a git URL', createRepository],
  ])(
    'installed from %s, the examples do what the page shows, and pass mypy in strict mode',
    async (_, createSource) => {
      const directory = createWorkDirectory('synod-python-');
      run = new SnippetRun({
        directory,
        env: {
          ...process.env,
          PATH: [dirname(PYTHON), process.env['PATH']].join(delimiter),
          SYNOD_ADDRESS: address,
          SYNOD_TEST_COMMAND: `node ${JSON.stringify(join(ROOT, 'apps/cli/bin/synod.cjs'))}`,
        },
        placeholders: { SOURCE: await createSource() },
      });
      await expect(run.follow(PAGE)).resolves.toBe(5);

      const mypy = ['-m', 'mypy', '--strict', '--python-executable', '.venv/bin/python'];
      const { stdout } = spawnSync(PYTHON, [...mypy, 'app.py', 'flow.py', 'remote.py'], {
        cwd: directory,
        encoding: 'utf8',
      });
      expect(stdout).toMatch(/^Success/);
    },
    DOWNLOAD_LIMIT_MS,
  );
});
