// Generates the list of what was added to the protos after the first 0.2 release (feature level 9), by comparing them
// with proto/release-0.2.binpb. That file never changes: its release is the last one that can't tell a client that it
// doesn't know a field (ADR 0025).
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { HEADER } from './converters.mjs';
import { ROOT } from './workspace.mjs';

export function addedFieldsModule() {
  const released = new Set(namesIn('proto/release-0.2.binpb'));
  const added = namesIn('proto').filter((name) => !released.has(name));
  return `${HEADER}
/** The fields (\`Message.field\`) and enum values (\`Enum.VALUE\`) that the first 0.2 release doesn't have. */
export const ADDED_FIELDS: ReadonlySet<string> = new Set<string>(${JSON.stringify(added.sort(), null, 2)});
`;
}

/** Returns the names of all fields and enum values of synod.v1 in a folder of protos, or in a compiled schema. */
function namesIn(input) {
  const buf = join(ROOT, 'node_modules/.bin/buf');
  const json = execFileSync(buf, ['build', input, '--exclude-source-info', '-o', '-#format=json'], {
    cwd: ROOT,
    maxBuffer: Infinity,
  });
  const files = JSON.parse(json).file.filter((file) => file.package === 'synod.v1');
  const messages = files.flatMap(({ messageType = [] }) => messageType);
  const enums = files.flatMap(({ enumType = [] }) => enumType);
  return [
    ...messages.flatMap(({ name, field = [] }) => field.map(({ jsonName }) => `${name}.${jsonName}`)),
    ...enums.flatMap(({ name, value }) => value.map((each) => `${name}.${each.name}`)),
  ];
}
