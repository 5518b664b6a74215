// Code shared by the packaging scripts. It may import only Node built-ins.
import { realpathSync } from 'node:fs';
import { ROOT } from './workspace.mjs';

/** The apps that users install. */
export const PROGRAMS = ['cli', 'coordinator', 'worker-agent', 'registry'];

/**
 * True if npm is running this script in order to pack the repository or install it as a package. False if a developer
 * is working in the checkout. `env` holds the environment variables that npm gave the script.
 */
export function isPacked(env) {
  if (['pack', 'publish', 'link'].includes(env.npm_command)) return true;
  if (env.npm_config_global === 'true' || env.npm_config_location === 'global') return true;
  return realpathSync(env.npm_config_local_prefix ?? ROOT) !== realpathSync(ROOT);
}
