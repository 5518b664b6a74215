// Which packages a Python environment of the matrix installs.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PYTHON_PACKAGE } from '../lib/workspace.mjs';
import { PYTHON_LIBRARIES } from './environments.mjs';

/** The packages in requirements-dev.txt that no test uses. */
const UNUSED_BY_TESTS = /^(import-linter|mypy|types-.*|.*-types)$/;

/** The lower bound of each package that pyproject.toml names as a dependency, whether required or optional. */
export function lowerBounds() {
  const text = readFileSync(join(PYTHON_PACKAGE, 'pyproject.toml'), 'utf8');
  const project = text.slice(text.indexOf('[project]'), text.indexOf('[tool.'));
  return Object.fromEntries([...project.matchAll(/"([\w-]+)>=([\d.]+)/g)].map(([, name, version]) => [name, version]));
}

/** The requirements for one end of the ranges: `oldest` or `newest`. */
export function requirementsFor(end) {
  const libraries = Object.entries(PYTHON_LIBRARIES);
  const pinned = testPackages();
  if (end === 'newest') {
    return [
      ...libraries.map(([name, { newest }]) => `${name}==${newest}.*`),
      ...pinned.filter((requirement) => !(nameOf(requirement) in PYTHON_LIBRARIES)),
    ];
  }
  return [
    ...libraries.map(([name, { oldest }]) => `${name}==${oldest}`),
    ...Object.entries(lowerBounds()).map(([name, version]) => `${name}==${version}`),
    // The tests' own packages may be older than their pins, so that they fit the others.
    ...pinned.map((requirement) => requirement.replace('==', '<=')),
  ];
}

function testPackages() {
  const lines = readFileSync(join(PYTHON_PACKAGE, 'requirements-dev.txt'), 'utf8').split('\n');
  return lines.filter((line) => /^\w/.test(line) && !UNUSED_BY_TESTS.test(nameOf(line)));
}

/** The package's name in a requirement such as `psycopg[binary]==3.3.11`. */
export function nameOf(requirement) {
  return /^[\w.-]+/.exec(requirement)[0];
}
