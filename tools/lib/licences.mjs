// The licences of what a bundle holds of others, as their authors published them.
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, readJson } from './workspace.mjs';

export const LICENCES_FILE = 'THIRD_PARTY_LICENSES.txt';

const INSIDE = /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//;
const LICENCE = /^(licen[cs]e|notice|copying|copyright)([.-][\w.-]+)?$/i;
const HEAD = 'This package holds code of others:\n\n';
const RULE = `\n\n${'='.repeat(100)}\n\n`;

/** Folders of what a package has built into its native library. */
const BUILT_IN = { lmdb: ['dependencies/lmdb/libraries/liblmdb', 'dependencies/lz4/lib'] };
/** What a package brings along without its licence. */
const NOTES = {
  '@fastify/swagger-ui': ['docs-assets is Swagger UI, Copyright SmartBear Software, under Apache-2.0: see LICENSE.'],
};

/** Text of all licences and notices of the npm packages in a bundle, from esbuild's metafile. `beside`: folders of those that are copied. */
export function licencesOf({ inputs }, beside = []) {
  const bundled = Object.keys(inputs).flatMap((path) => INSIDE.exec(path)?.[1] ?? []);
  return textOf([...new Set([...bundled.map((folder) => join(ROOT, folder)), ...beside])].map(partOf));
}

/** Several such texts as one, with each package once. */
export function joinLicences(texts) {
  return textOf(texts.flatMap((text) => text.slice(HEAD.length, -1).split(RULE)));
}

function textOf(parts) {
  return `${HEAD}${[...new Set(parts)].sort().join(RULE)}\n`;
}

function partOf(folder) {
  const { name, version, licenses, license = licenses?.[0]?.type } = readJson(join(folder, 'package.json'));
  const texts = ['', ...(BUILT_IN[name] ?? [])].flatMap((inner) => textsIn(join(folder, inner)));
  if (license === undefined && texts.length === 0) throw new Error(`${name} names no licence: it can't be bundled`);
  return [`${name} ${version}, ${license ?? 'as follows'}`, ...texts, ...(NOTES[name] ?? [])].join('\n\n');
}

function textsIn(folder) {
  const files = readdirSync(folder).filter((file) => LICENCE.test(file));
  return files.sort().map((file) => readFileSync(join(folder, file), 'utf8').trim());
}
