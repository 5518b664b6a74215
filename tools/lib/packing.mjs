// Code shared by the packaging scripts. It may import only Node built-ins.
import { realpathSync } from 'node:fs';
import { posix } from 'node:path';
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
  // Only npm names the project, and developers use no other package manager in the checkout.
  if (env.npm_config_local_prefix === undefined) return true;
  return realpathSync(env.npm_config_local_prefix) !== realpathSync(ROOT);
}

/**
 * Whether this run of the `prepare` or `prepack` script builds the package. npm runs only `prepare` for a git URL. pnpm
 * runs `npm install` in its clone, just as a developer would, and then `prepack`. So `prepack` builds if `prepare` doesn't.
 */
export function mustBuild(env) {
  return env.npm_lifecycle_event === 'prepack' ? !isPacked(env) : isPacked(env);
}

/** Debian takes `1.0.0-rc.1` for a later revision of 1.0.0. Only after a tilde does the rest sort before the release. */
export function debianVersion(version) {
  return version.replace('-', '~');
}

/**
 * Returns a README as a package has it. A package lacks the repository's other files, and the repository has no public
 * address. So each relative link becomes its text, followed by the path of its file in the source.
 */
export function packedReadme(text, folder) {
  return text.replaceAll(/\[([^\]]+)\]\((?!#|\w+:)([^)#]+)[^)]*\)/g, (_link, label, target) => {
    const path = posix.join(folder, target);
    return label.includes(path) ? label : `${label} (\`${path}\` in the source)`;
  });
}
