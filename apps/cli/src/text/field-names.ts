import type { FieldViolation } from '@synod/client';
import { kebabCase } from '@synod/config';
import type { Command } from 'commander';

/** Fields of the wire that flags and keys of files call otherwise; empty: a level that they don't have. */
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

/** `spec.timing.cron.time_zone` as a person knows it: `cron.timeZone`. */
export function plainName(field: string): string {
  const names = field.split('.').map((name) => {
    const snake = name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`).replace(/_ms$/, '');
    return (NAMES[snake] ?? snake).replaceAll(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
  });
  return names.filter((name) => name !== '').join('.');
}

/** The flag or argument of a command that a field comes from; its plain name when there is none. */
export function flagName(command: Command | undefined, field: string): string {
  const plain = plainName(field);
  const path = plain
    .replaceAll(/\[[^\]]*\]/g, '')
    .split('.')
    .map(kebabCase);
  // What follows a failure is a job of its own, and one flag.
  const names = path.includes('on-failure') ? ['on-failure'] : path;
  const flags = command?.options.map(({ long }) => long) ?? [];
  for (const [index, name] of [...names.entries()].reverse()) {
    // `retry.initial` is --retry-initial, and `labels` are --label.
    const forms = [name, `${names[index - 1]}-${name}`, name.replace(/s$/, '')].map((form) => `--${form}`);
    const flag = forms.find((form) => flags.includes(form));
    if (flag !== undefined) return flag;
  }
  const argument = command?.registeredArguments.find((it) => names.includes(it.name()));
  return argument === undefined ? plain : `<${argument.name()}>`;
}

/** What was found wrong, in one line; `nameOf` says what its reader calls a field. */
export function violationsText(violations: readonly FieldViolation[], nameOf: (field: string) => string): string {
  return violations.map(({ field, description }) => `${nameOf(field)}: ${description}`).join('; ');
}
