import { fieldsOf } from '../convert/checks.js';
import type { ExecTaskSpec } from '../generated/api-types.js';

/**
 * Returns an `exec` task that runs in a container of `image`. Without a `command` or `script` in `options`, the image's
 * entrypoint runs.
 *
 * @example
 * await client.submit({ exec: container('ghcr.io/acme/report:1.4', { args: ['--month', '12'] }) });
 */
export function container(image: string, options: Partial<Omit<ExecTaskSpec, 'image'>> = {}): ExecTaskSpec {
  return { command: '', ...fieldsOf('ExecTask', options, 'options'), image };
}
