import type { FieldViolation } from '@synod/client';
import { kebabCase } from '@synod/config';
import { plainName, type Place } from '@synod/job-file';
import type { Command } from 'commander';

/** Returns the command's flag or argument that sets an API field, or the field's plain name if there is none. */
export function flagName(command: Command | undefined, field: string): string {
  const [, parameter] = /^params\["(.*)"\]$/.exec(field) ?? [];
  if (parameter !== undefined) return `--param ${parameter}`;
  const plain = plainName(field);
  const path = plain
    .replaceAll(/\[[^\]]*\]/g, '')
    .split('.')
    .map(kebabCase);
  // The single flag --on-failure defines the whole job that runs after a failure. So report any field of that job under
  // that flag.
  const names = path.includes('on-failure') ? ['on-failure'] : path.map((name) => (name === 'files' ? 'with' : name));
  const flags = command?.options.map(({ long }) => long) ?? [];
  for (const [index, name] of [...names.entries()].reverse()) {
    // A flag's name may differ from its field's name, so try two variants too. One is prefixed with the parent field
    // (`retry.initial` is --retry-initial). The other is singular (`labels` is --label).
    const forms = [name, `${names[index - 1]}-${name}`, name.replace(/s$/, '')].map((form) => `--${form}`);
    const flag = forms.find((form) => flags.includes(form));
    if (flag !== undefined) return flag;
  }
  const argument = command?.registeredArguments.find((it) => names.includes(it.name()));
  return argument === undefined ? plain : `<${argument.name()}>`;
}

/** Formats validation errors as one line. `nameOf` converts each API field path to the name or place that the user knows. */
export function violationsText(violations: readonly FieldViolation[], nameOf: (field: string) => Place): string {
  return violations.map(({ field, description }) => `${String(nameOf(field))}: ${description}`).join('; ');
}
