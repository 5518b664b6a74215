import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { freeBasePort } from '../harness/ports.js';
import { AppProcess, ROOT, shell } from '../harness/processes.js';
import { SnippetRun } from '../harness/snippets.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { PACKAGE, PYTHON } from './python.spec-support.js';

const START = 'docs/using/start-python.md';
const GUIDE = 'docs/using/python.md';
/** The guides that start a worker of their own, with the number of shell blocks that each has. */
const GUIDES_WITH_A_WORKER = {
  'docs/using/python-worker.md': 2,
  'docs/using/python-client.md': 6,
  'docs/using/porting-tasks.md': 2,
  'docs/using/from-celery.md': 3,
  'docs/using/fair-share.md': 7,
};
/** The examples that must pass mypy, together with the modules that they import. */
const TYPED_EXAMPLES = [
  'app.py',
  'calls.py',
  'flow.py',
  'handlers.py',
  'remote.py',
  'words.py',
  'submit_essay.py',
  'count_essays.py',
  'close_account.py',
  'deploy_schedules.py',
  'submit_script.py',
  'checkout.py',
];

/** Commits the package to a new repository, so that uncommitted changes are tested too. Returns the repository's URL. */
async function createRepository(): Promise<string> {
  const directory = createWorkDirectory('synod-git-');
  for (const path of [PACKAGE, '.gitignore']) cpSync(join(ROOT, path), join(directory, path), { recursive: true });
  await shell(directory, 'git init; git add .');
  await shell(directory, 'git -c user.name=Test -c user.email=test@example.com commit --no-gpg-sign -m Add');
  // An older pip refuses the URL of a named requirement if it has no host.
  return `file://localhost${pathToFileURL(directory).pathname}`;
}

(PYTHON ? describe : describe.skip)(`${START} and the Python guides, in an empty folder (needs Python)`, () => {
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

  it('installed from git, the examples do what the pages show, and pass mypy in strict mode', async () => {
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
      placeholders: { 'git[+]URL': `git+${await createRepository()}` },
    });
    await expect(run.follow(START)).resolves.toBe(4);
    await expect(run.follow(GUIDE)).resolves.toBe(4);
    for (const [guide, blockCount] of Object.entries(GUIDES_WITH_A_WORKER)) {
      // Stop the previous page's worker, so that no page depends on it.
      await run.close();
      await expect(run.follow(guide)).resolves.toBe(blockCount);
    }

    const mypy = ['-m', 'mypy', '--strict', '--no-color-output', '--python-executable', '.venv/bin/python'];
    const { stdout } = spawnSync(PYTHON, [...mypy, ...TYPED_EXAMPLES], {
      cwd: directory,
      encoding: 'utf8',
    });
    expect(stdout).toMatch(/^Success/);
  });
});
