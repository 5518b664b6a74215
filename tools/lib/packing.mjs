// What the ways to make a package share. Node built-ins only.
import { realpathSync } from 'node:fs';
import { ROOT } from './workspace.mjs';

/** The apps that users install. */
export const PROGRAMS = ['cli', 'coordinator', 'worker-agent', 'registry'];

/** Whether the npm that gave a script this environment takes the checkout elsewhere, rather than works in it. */
export function isPacked(env) {
  if (['pack', 'publish', 'link'].includes(env.npm_command)) return true;
  if (env.npm_config_global === 'true' || env.npm_config_location === 'global') return true;
  return realpathSync(env.npm_config_local_prefix ?? ROOT) !== realpathSync(ROOT);
}
