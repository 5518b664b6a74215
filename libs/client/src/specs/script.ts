import { fieldsOf } from '../convert/checks.js';
import type { ExecTaskSpec } from '../generated/api-types.js';

/**
 * Returns an `exec` task that runs a script in place of a command. A first line that starts with `#!` names the
 * interpreter. Without one, `/bin/sh -e` runs the script, which stops at the first command that fails.
 *
 * @example
 * await client.submit({ exec: script('pg_dump shop > shop.sql\ngzip shop.sql', { cwd: '/srv/backups' }) });
 */
export function script(text: string, options: Omit<ExecTaskSpec, 'command' | 'script'> = {}): ExecTaskSpec {
  return { ...fieldsOf('ExecTask', options, 'options'), command: '', script: text };
}
