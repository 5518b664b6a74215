// Usage: node tools/keycloak.mjs
// Prints the folder of a Keycloak distribution, for the tests of single sign-on. Unless it is cached, Maven downloads it
// first. If that fails, this prints the reason on stderr and exits with status 3.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './lib/workspace.mjs';
import { programInPath } from './servers.mjs';

const VERSION = '26.7.3';
const CACHE = join(ROOT, 'node_modules/.cache/synod');
const FOLDER = join(CACHE, `keycloak-${VERSION}`);

function download() {
  mkdirSync(CACHE, { recursive: true });
  const aside = mkdtempSync(`${FOLDER}-`);
  const run = (command, ...args) => execFileSync(command, args, { cwd: aside, stdio: 'pipe' });
  try {
    const artifact = `org.keycloak:keycloak-quarkus-dist:${VERSION}:tar.gz`;
    run('mvn', '--batch-mode', '--quiet', 'dependency:copy', `-Dartifact=${artifact}`, `-DoutputDirectory=${aside}`);
    run('tar', '-xzf', `keycloak-quarkus-dist-${VERSION}.tar.gz`);
    // Rename into place, so that a concurrent run sees either the complete cache or none.
    renameSync(join(aside, `keycloak-${VERSION}`), FOLDER);
  } finally {
    rmSync(aside, { recursive: true, force: true });
  }
}

/** Returns `{ path }`, or `{ reason }` if Keycloak is unavailable. */
function findKeycloak() {
  if (programInPath('java') === undefined) return { reason: 'java is not in the PATH' };
  try {
    if (!existsSync(FOLDER)) download();
  } catch (error) {
    const [problem] = String(error.stdout ?? '').match(/\[ERROR\].*/) ?? [error.message];
    // A concurrent run may have filled the cache first.
    if (!existsSync(FOLDER)) return { reason: `downloading Keycloak with Maven failed: ${problem}` };
  }
  return { path: FOLDER };
}

const { path, reason } = findKeycloak();
if (path) process.stdout.write(`${path}\n`);
else {
  process.stderr.write(`${reason}\n`);
  process.exitCode = 3;
}
