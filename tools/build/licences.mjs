// Collects the licence texts of the third-party code in a bundle, exactly as their authors published them.
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, readJson } from '../lib/workspace.mjs';

export const LICENCES_FILE = 'THIRD_PARTY_LICENSES.txt';

const INSIDE = /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//;
const LICENCE = /^(licen[cs]e|notice|copying|copyright)([.-][\w.-]+)?$/i;
const HEAD = 'This package holds code of others:\n\n';
const RULE = `\n\n${'='.repeat(100)}\n\n`;

/** For each package, the folders of third-party code that is compiled into its native library. */
const BUILT_IN = { lmdb: ['dependencies/lmdb/libraries/liblmdb', 'dependencies/lz4/lib'] };
/** Attributions for third-party code that a package ships without a licence file. */
const NOTES = {
  '@fastify/swagger-ui': [
    'docs-assets is Swagger UI, Copyright SmartBear Software, under Apache-2.0: see LICENSE.',
    'The notices of the libraries inside it are in swagger-ui-bundle.js.LICENSE.txt of the npm package swagger-ui-dist.',
  ],
  '@mermaid-js/tiny': ['It is one minified file, which keeps the notices that its authors left in it.'],
  pdoc: ['Its pages contain Bootstrap Reboot and elasticlunr, both under the MIT licence.'],
};

/**
 * Returns the licences and notices of all npm packages in a bundle, from esbuild's metafile. `beside` lists the folders
 * of packages that are copied instead of bundled.
 */
export function licencesOf({ outputs }, beside = []) {
  const bundled = Object.values(outputs)
    .flatMap(({ inputs }) => Object.entries(inputs))
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .flatMap(([path]) => INSIDE.exec(path)?.[1] ?? []);
  return textOf([...new Set([...bundled.map((folder) => join(ROOT, folder)), ...beside])].map(partOf));
}

/** Returns the licence of a Python package that pip has installed into `folder`, in the form of `licencesOf`. */
export function pythonLicenceOf(name, folder) {
  const info = join(
    folder,
    readdirSync(folder).find((entry) => entry.startsWith(`${name}-`)),
  );
  const metadata = readFileSync(join(info, 'METADATA'), 'utf8');
  const [, version] = /^Version: (.+)/m.exec(metadata);
  const [, license] = /^License(?:-Expression)?: (.+)/m.exec(metadata);
  return textOf([[`${name} ${version}, ${license}`, ...textsIn(info), ...(NOTES[name] ?? [])].join('\n\n')]);
}

/** Merges several results of `licencesOf` into one text that lists each package once. */
export function joinLicences(texts) {
  return textOf(texts.flatMap(partsOf));
}

/** Returns `{ name, version, license }` for each package in a result of `licencesOf`. `license` may be undefined. */
export function packagesIn(text) {
  return partsOf(text).map((part) => {
    const [, name, version, license] = /^(\S+) (\S+), (?:as follows|(.+))/.exec(part);
    return { name, version, license };
  });
}

function partsOf(text) {
  return text.slice(HEAD.length, -1).split(RULE);
}

function textOf(parts) {
  return `${HEAD}${[...new Set(parts)].sort().join(RULE)}\n`;
}

function partOf(folder) {
  const { name, version, author, licenses, license = licenses?.[0]?.type } = readJson(join(folder, 'package.json'));
  const texts = ['', ...(BUILT_IN[name] ?? [])].flatMap((inner) => textsIn(join(folder, inner)));
  if (license === undefined && texts.length === 0) throw new Error(`${name} names no licence: it can't be bundled`);
  if (texts.length === 0) {
    const by = author === undefined ? '' : ` by ${author.name ?? author}`;
    texts.push(`Published${by} without a licence file. Its terms: https://spdx.org/licenses/${license}.html`);
  }
  return [`${name} ${version}, ${license ?? 'as follows'}`, ...texts, ...(NOTES[name] ?? [])].join('\n\n');
}

function textsIn(folder) {
  const files = readdirSync(folder).filter((file) => LICENCE.test(file));
  return files.sort().map((file) => readFileSync(join(folder, file), 'utf8').trim());
}
