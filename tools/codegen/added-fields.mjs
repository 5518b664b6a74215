// Generates the lists of what was added to the protos after the first 0.2 release (feature level 9). That release is
// the last one that can't tell a client that it doesn't know a field (ADR 0025).
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import descriptor from 'protobufjs/ext/descriptor/index.js';
import { baselineOf, frozenSeries } from '../lib/baselines.mjs';
import { HEADER } from './converters.mjs';
import { ROOT } from '../lib/workspace.mjs';

const readBaseline = (series) => readFileSync(join(ROOT, baselineOf(series)));

/** Compiles today's protos into the format of a baseline. */
export function compileProtos() {
  const args = ['build', 'proto', '--exclude-source-info', '-o', '-'];
  return execFileSync(join(ROOT, 'node_modules/.bin/buf'), args, { cwd: ROOT, maxBuffer: Infinity });
}

export function addedFieldsModule() {
  return `${HEADER}
/** The fields (\`Message.field\`) and enum values (\`Enum.VALUE\`) that the first 0.2 release doesn't have. */
export const ADDED_FIELDS: ReadonlySet<string> = new Set<string>(${JSON.stringify(addedIn(compileProtos()), null, 2)});
`;
}

/** Generates the list of the fields that each release has added. It depends only on the baselines. */
export function frozenFieldsModule() {
  const releases = [];
  let earlier = [];
  for (const series of frozenSeries().filter((it) => it !== '0.1')) {
    const fields = addedIn(readBaseline(series));
    releases.push({ series, added: fields.filter((name) => !earlier.includes(name)) });
    earlier = fields;
  }
  return `${HEADER}
/** Which of \`ADDED_FIELDS\` each series of releases has added, oldest first, according to proto/releases. */
export const FROZEN_FIELDS: readonly { readonly series: string; readonly added: readonly string[] }[] = ${JSON.stringify(releases, null, 2)};
`;
}

function addedIn(schema) {
  const original = new Set(namesIn(readBaseline('0.2-first')));
  return namesIn(schema)
    .filter((name) => !original.has(name))
    .sort();
}

/** Returns the names of all fields and enum values of synod.v1 in a compiled schema. */
function namesIn(schema) {
  const files = descriptor.FileDescriptorSet.decode(schema).file.filter((file) => file.package === 'synod.v1');
  const messages = files.flatMap(({ messageType }) => messageType);
  const enums = files.flatMap(({ enumType }) => enumType);
  return [
    ...messages.flatMap(({ name, field }) => field.map(({ jsonName }) => `${name}.${jsonName}`)),
    ...enums.flatMap(({ name, value }) => value.map((each) => `${name}.${each.name}`)),
  ];
}
