// Decides which files hold credentials. The Python library has the same rule in `client/_files/credentials.py`. Both are
// tested with `testdata/credential-cases.json`, and a test of the Python library compares their patterns.
import { open, realpath, stat } from 'node:fs/promises';
import { join, posix, resolve, sep } from 'node:path';

import { BundleError, listPaths } from './errors.js';
import { BUNDLE_LIMITS } from './limits.js';
import { parentOf } from './paths.js';
import type { SelectedEntry, SelectedFile, Selection } from './select-files.js';
import { readEntries, readHead } from './tar-format.js';

/** How much of each file is searched. A private key may follow a long chain of certificates. */
const SEARCHED_BYTES = 65_536;
const MAX_OPEN_FILES = 32;

/** The paths of files that usually hold credentials. The last three patterns are for Synod's own. */
const CREDENTIAL_PATHS = [
  /\/(\.env[._-][^/]+|\.env~|[^/]*\.env|\.envrc)$/,
  /\/(\.netrc|\.pgpass|\.pypirc|\.git-credentials|\.vault-token)$/,
  /\/(\.aws\/credentials|\.kube\/config|\.docker\/config\.json)$/,
  /\/(credentials|secrets)\.(json|ya?ml|toml)$/,
  /\.(p12|pfx)$/,
  /\/(cluster\.key|secrets\.key|\.synod\/cluster\.json)$/,
  /\/\.config\/synod\/(contexts|local)\/[^/]+\.(yaml|json)$/,
  /\/\.cache\/synod\/sessions\/[^/]+$/,
];
/** The paths of templates and documentation, which show the form of credentials without having any. */
const EXAMPLE_PATHS = [/[./_-](example|sample|template|tmpl|tpl|j2|schema|dist|defaults)(\.env)?$/, /\.(md|rst)$/];
/** The beginning of a private key in PEM, also inside JSON, and the token in an `.npmrc`. An example may have these. */
const CREDENTIAL_FORMS = [/-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----(\s|\\[rn])+[\w+/]/, /:_authToken=["']?[\w-]/];
/** A whole line of a private key, and an access token of Synod. These count in an example too. */
const CREDENTIAL_VALUES = [
  /-----BEGIN [A-Z ]*PRIVATE KEY-----(\s|\\[rn])+[A-Za-z\d+/]{64}/,
  /(?<![\w-])synod_(?=[\w-]{0,42}[A-Z])(?=[\w-]{0,42}[a-z])[\w-]{43}(?![\w-])/,
];
/** The files by which the data directory of `synod dev` is recognized, whatever its name. */
const DATA_DIRECTORY_FILES = ['cluster.key', 'dev.json'];

/** Refuses the files with credentials that were selected only because they are in a directory. @throws BundleError */
export async function refuseCredentials(baseDirectory: string, selection: Selection): Promise<void> {
  const paths = await findCredentials(baseDirectory, selection);
  if (paths.length === 0) return;
  throw new BundleError(
    { code: 'BUNDLE_HAS_CREDENTIALS', paths },
    `What looks like credentials is not sent with its folder: ${listPaths(paths)}. Leave that out with a .gitignore, ` +
      'and pass passwords as secrets. To send such a file anyway, name it in addition to its folder.',
  );
}

/** Refuses the files with credentials in a ready archive, except those among `namedPaths`. @throws BundleError */
export async function refuseArchivedCredentials(archive: Uint8Array, namedPaths: readonly string[]): Promise<void> {
  const named = new Set(namedPaths.map((path) => posix.normalize(path)));
  const paths: string[] = [];
  for await (const entry of readEntries(archive, BUNDLE_LIMITS)) {
    if (entry.kind !== 'file') continue;
    const text = await readHead(entry.content, SEARCHED_BYTES);
    if (!named.has(entry.path) && looksLikeCredentials(`/${entry.path}`, text)) paths.push(entry.path);
  }
  if (paths.length === 0) return;
  throw new BundleError(
    { code: 'BUNDLE_HAS_CREDENTIALS', paths: paths.sort() },
    `What looks like credentials is not sent with its archive: ${listPaths(paths)}. Create the archive without that, ` +
      'and pass passwords as secrets. To send such a file anyway, list it in paths, beside archive.',
  );
}

/** Returns sorted paths. A cluster's data directory has secret values in its log, and stands for all of its files. */
async function findCredentials(baseDirectory: string, { entries, namedFiles }: Selection): Promise<string[]> {
  const dataDirectories = await findDataDirectories(baseDirectory, entries);
  const linkTargets = await targetsOfCredentialLinks(baseDirectory, entries);
  const files = entries.filter((entry) => entry.kind === 'file').filter(({ path }) => !namedFiles.has(path));
  const found = new Set<string>();
  const check = async (file: SelectedFile) => {
    const dataDirectory = dataDirectories.find((path) => path === '' || file.path.startsWith(`${path}/`));
    if (dataDirectory !== undefined) found.add(`${dataDirectory || '.'}/`);
    else if (await holdsCredentials(baseDirectory, file, linkTargets)) found.add(file.path);
  };
  for (let start = 0; start < files.length; start += MAX_OPEN_FILES)
    await Promise.all(files.slice(start, start + MAX_OPEN_FILES).map(check));
  return [...found].sort();
}

async function findDataDirectories(baseDirectory: string, entries: readonly SelectedEntry[]): Promise<string[]> {
  const directories: string[] = [];
  // The disk is asked, because a .gitignore may leave out the key and still let the log through.
  for (const directory of new Set(entries.map(({ path }) => parentOf(path)))) {
    const marks = DATA_DIRECTORY_FILES.map((name) => stat(join(baseDirectory, directory, name)).catch(() => undefined));
    if (!(await Promise.all(marks)).includes(undefined)) directories.push(directory);
  }
  return directories;
}

/** A link is sent without content, but the target of a link such as `.env` has the credentials under another name. */
async function targetsOfCredentialLinks(
  baseDirectory: string,
  entries: readonly SelectedEntry[],
): Promise<ReadonlySet<string | undefined>> {
  const links = entries.filter(({ kind }) => kind === 'link').map(({ path }) => resolve(baseDirectory, path));
  const credentialLinks = links.filter((link) => hasPath(CREDENTIAL_PATHS, link) && !hasPath(EXAMPLE_PATHS, link));
  return new Set(await Promise.all(credentialLinks.map((link) => realpath(link).catch(() => undefined))));
}

async function holdsCredentials(
  baseDirectory: string,
  file: SelectedFile,
  linkTargets: ReadonlySet<string | undefined>,
): Promise<boolean> {
  if (file.sizeBytes === 0) return false;
  // Absolute paths also find `.aws/credentials` if the base directory is `.aws`, or a link to it.
  const path = resolve(baseDirectory, file.path);
  const realPath = await realpath(path);
  const text = await readBeginning(path, Math.min(file.sizeBytes, SEARCHED_BYTES));
  if (looksLikeCredentials(path, text)) return true;
  return !hasPath(EXAMPLE_PATHS, path) && (hasPath(CREDENTIAL_PATHS, realPath) || linkTargets.has(realPath));
}

/** Judges a file by its absolute path and the beginning of its content. */
function looksLikeCredentials(path: string, text: string): boolean {
  if (CREDENTIAL_VALUES.some((pattern) => pattern.test(text))) return true;
  if (text === '' || hasPath(EXAMPLE_PATHS, path)) return false;
  return hasPath(CREDENTIAL_PATHS, path) || CREDENTIAL_FORMS.some((pattern) => pattern.test(text));
}

function hasPath(patterns: readonly RegExp[], absolutePath: string): boolean {
  return patterns.some((pattern) => pattern.test(absolutePath.replaceAll(sep, posix.sep)));
}

async function readBeginning(path: string, sizeBytes: number): Promise<string> {
  const file = await open(path);
  try {
    const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(sizeBytes) });
    return buffer.toString('latin1', 0, bytesRead);
  } finally {
    await file.close();
  }
}
