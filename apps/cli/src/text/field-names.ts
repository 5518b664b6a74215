import type { FieldViolation } from '@synod/client';
import { kebabCase } from '@synod/config';
import type { Command } from 'commander';

/**
 * Maps API field names to the names that users see in flags and job files, where the two differ. A field that maps to
 * an empty string is left out of the displayed path.
 */
const NAMES: Readonly<Record<string, string>> = {
  spec: '',
  settings: '',
  limits: '',
  timing: '',
  interval: '',
  expression: '',
  start_to_close_timeout: 'timeout',
  schedule_to_start_timeout: 'start_within',
  memory_max_bytes: 'memory',
  cpu_max_percent: 'cpus',
  pids_max: 'pids',
  load_factor_percent: 'load_factor',
  start_at: 'from',
  end_at: 'until',
  catch_up_window: 'window',
  job_id: 'id',
  schedule_id: 'id',
  worker_id: 'id',
  fencing_token: 'token',
  handlers: 'handler',
};

/** Converts an API field path to the name that users know: `spec.timing.cron.time_zone` becomes `cron.timeZone`. */
export function plainName(field: string): string {
  const names = field.split('.').map((name) => {
    const snake = name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`).replace(/_ms$/, '');
    return (NAMES[snake] ?? snake).replaceAll(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
  });
  return names.filter((name) => name !== '').join('.');
}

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

/** Formats validation errors as one line. `nameOf` converts each API field path to the name that the user knows. */
export function violationsText(violations: readonly FieldViolation[], nameOf: (field: string) => string): string {
  return violations.map(({ field, description }) => `${nameOf(field)}: ${description}`).join('; ');
}
