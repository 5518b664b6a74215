// Lists the third-party code in each file of a release, in the CycloneDX format. The list is read from the licence
// notices inside the finished archives, so every component that it names has its notice there.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LICENCES_FILE, packagesIn } from '../build/licences.mjs';
import { PROGRAMS } from '../lib/packing.mjs';
import { VERSION } from '../lib/version.mjs';
import { readJson, ROOT } from '../lib/workspace.mjs';

const OUR_LICENCES = [{ expression: 'Apache-2.0' }];
/** These libraries come to us as minified files, which contain other libraries. */
const MINIFIED = ['swagger-ui-dist', '@mermaid-js/tiny', 'pdoc'];

export const sha256Of = (path) => createHash('sha256').update(readFileSync(path)).digest('hex');

/** Returns the CycloneDX document for the files in `folder`. */
export function billOfMaterials(folder) {
  const files = readdirSync(folder).sort();
  const contents = new Map(files.map((file) => [file, librariesIn(folder, file)]));
  const libraries = new Map([...contents.values()].flat().map((it) => [it.purl, it]));
  const minified = [...libraries.values()].filter(({ name }) => MINIFIED.includes(name));
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: {
      component: { type: 'application', 'bom-ref': 'synod', name: 'Synod', version: VERSION, licenses: OUR_LICENCES },
    },
    components: [...files.map((file) => fileComponent(folder, file)), ...libraries.values()],
    dependencies: [
      { ref: 'synod', dependsOn: files },
      ...files.map((file) => ({ ref: file, dependsOn: contents.get(file).map(({ purl }) => purl) })),
    ],
    // We can't see into minified files, and pip chooses the wheel's dependencies when it installs it.
    compositions: [
      {
        aggregate: 'incomplete',
        assemblies: minified.map(({ purl }) => purl),
        dependencies: files.filter((file) => file.endsWith('.whl')),
      },
    ],
  };
}

function fileComponent(folder, file) {
  const hashes = [{ alg: 'SHA-256', content: sha256Of(join(folder, file)) }];
  return { type: 'file', 'bom-ref': file, name: file, version: VERSION, hashes, licenses: OUR_LICENCES };
}

function librariesIn(folder, file) {
  const archiveOf = (name) => `synod-${name}-${VERSION}.tgz`;
  // The .deb is the command line's archive in another format.
  if (file.endsWith('.deb')) return librariesIn(folder, archiveOf('cli'));
  if (file === archiveOf('protos')) return [library('generic', { name: 'googleapis', license: 'Apache-2.0' })];
  if (![...PROGRAMS, 'client', 'manual'].map(archiveOf).includes(file)) return [];
  const args = ['-xzOf', join(folder, file), '--wildcards', `*/${LICENCES_FILE}`];
  const notices = execFileSync('tar', args, { encoding: 'utf8', maxBuffer: Infinity });
  return packagesIn(notices).flatMap((it) => [
    library(it.name === 'pdoc' ? 'pypi' : 'npm', it),
    ...librariesBuiltInto(it.name),
  ]);
}

/** Returns the libraries that an npm package contains in compiled form. */
function librariesBuiltInto(name) {
  const folder = join(ROOT, 'node_modules', name);
  if (name === 'lmdb') {
    const lmdb = versionInHeader(join(folder, 'dependencies/lmdb/libraries/liblmdb/lmdb.h'));
    const lz4 = versionInHeader(join(folder, 'dependencies/lz4/lib/lz4.h'));
    return [
      library('generic', { name: 'liblmdb', version: lmdb, license: 'OLDAP-2.8' }),
      library('generic', { name: 'lz4', version: lz4, license: 'BSD-2-Clause' }),
    ];
  }
  if (name === '@fastify/swagger-ui') {
    const version = readJson(join(folder, 'package.json')).devDependencies['swagger-ui-dist'];
    return [library('npm', { name: 'swagger-ui-dist', version, license: 'Apache-2.0' })];
  }
  return [];
}

function versionInHeader(path) {
  const numbers = readFileSync(path, 'utf8').match(/(?<=#define \w+_VERSION_(?:MAJOR|MINOR|PATCH|RELEASE)\s+)\d+/g);
  return numbers.join('.');
}

function library(registry, { name, version, license }) {
  const purl = `pkg:${registry}/${name.replace('@', '%40')}${version === undefined ? '' : `@${version}`}`;
  const licenses = [license === undefined ? { license: { name: `see ${LICENCES_FILE}` } } : { expression: license }];
  return { type: 'library', 'bom-ref': purl, name, version, purl, licenses };
}
