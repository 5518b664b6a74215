// Finds a version of Node or Python: anywhere in the PATH, or else among conda-forge's packages.
import { spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { installFromConda } from '../lib/conda.mjs';

/** Returns `{ path, version }` for a Node of a series such as 24 or 20.19, or `{ reason }` if there is none. */
export function findNode(series) {
  return findInterpreter('node', 'nodejs', series);
}

/** Returns `{ path, version }` for a Python of a series such as 3.13, or `{ reason }` if there is none. */
export function findPython(series) {
  return findInterpreter(`python${series}`, 'python', series);
}

function findInterpreter(program, condaPackage, series) {
  for (const folder of (process.env.PATH ?? '').split(delimiter).filter(Boolean)) {
    const found = interpreterAt(join(folder, program), series);
    if (found !== undefined) return found;
  }
  const { path, reason } = installFromConda(`conda-${condaPackage}-${series}`, [`${condaPackage}=${series}`]);
  if (path === undefined) return { reason: `${condaPackage} ${series} is not in the PATH, and ${reason}` };
  return interpreterAt(join(path, program), series) ?? { reason: `${join(path, program)} does not run` };
}

function interpreterAt(path, series) {
  const { status, stdout } = spawnSync(path, ['--version'], { encoding: 'utf8' });
  const version = status === 0 ? /\d+\.\d+\.\d+/.exec(stdout)?.[0] : undefined;
  return version?.startsWith(`${series}.`) ? { path, version } : undefined;
}
