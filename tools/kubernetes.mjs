// Usage: node tools/kubernetes.mjs
// Prints a directory that holds Helm, kubectl and the programs of a Kubernetes control plane, for the tests of the
// chart. It tries KUBERNETES_BIN and the cache, and then installs conda-forge's packages into the cache with micromamba.
// If all that fails, it prints the reason on stderr and exits with status 3.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from './lib/workspace.mjs';
import { programInPath } from './servers.mjs';

const CACHE = join(ROOT, 'node_modules/.cache/synod/kubernetes');
const PACKAGES = ['kubernetes-helm=4.2', 'kubernetes-client=1.34', 'kubernetes-server=1.34', 'etcd=3.4'];
const PROGRAMS = ['helm', 'kubectl', 'kube-apiserver', 'kube-controller-manager', 'etcd'];

/** Returns `{ path }`, or `{ reason }` if the programs are unavailable. */
function findKubernetes() {
  const given = process.env.KUBERNETES_BIN;
  const path = given || join(CACHE, 'bin');
  if (!given && !existsSync(path)) {
    if (programInPath('micromamba') === undefined) return { reason: 'set KUBERNETES_BIN, or install micromamba' };
    try {
      install();
    } catch (error) {
      const lines = String(error.stderr || error.message).trim();
      return { reason: `installing ${PACKAGES.join(', ')} failed: ${lines.split('\n').at(-1)}` };
    }
  }
  const missing = PROGRAMS.filter((name) => !existsSync(join(path, name)));
  return missing.length === 0 ? { path } : { reason: `${path} lacks ${missing.join(', ')}` };
}

function install() {
  mkdirSync(dirname(CACHE), { recursive: true });
  const aside = mkdtempSync(`${CACHE}-`);
  try {
    const prefix = join(aside, 'prefix');
    execFileSync('micromamba', ['create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', ...PACKAGES], {
      stdio: 'pipe',
    });
    // Rename into place, so that a concurrent run sees either the complete cache or none.
    renameSync(prefix, CACHE);
  } catch (error) {
    // A concurrent run may have filled the cache first.
    if (!existsSync(CACHE)) throw error;
  } finally {
    rmSync(aside, { recursive: true, force: true });
  }
}

const { path, reason } = findKubernetes();
if (path) process.stdout.write(`${path}\n`);
else {
  process.stderr.write(`${reason}\n`);
  process.exitCode = 3;
}
