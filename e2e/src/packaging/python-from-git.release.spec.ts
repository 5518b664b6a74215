import { execFile } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { ROOT } from '../harness/processes.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { followPythonPage, PACKAGE } from '../manual/python-page.spec-support.js';

const execute = promisify(execFile);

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

followPythonPage('a git URL', createRepository);
