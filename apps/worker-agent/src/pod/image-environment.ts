import { mkdirSync, readFileSync } from 'node:fs';
import { POD_ROOT } from '../shared/pods/pod-layout.js';

const OWN_HOME = `${POD_ROOT}/home`;

/**
 * Returns the variables of the image and the pod template, which the container's first process keeps from the runtime.
 * A user that the image doesn't know gets a home in which it can write.
 */
export function imageEnvironment(): Record<string, string> {
  const entries = readFileSync('/proc/1/environ', 'utf8')
    .split('\0')
    .filter((entry) => entry.includes('='))
    .map((entry) => [entry.slice(0, entry.indexOf('=')), entry.slice(entry.indexOf('=') + 1)]);
  const env = Object.fromEntries(entries) as Record<string, string>;
  if ((env['HOME'] ?? '/') !== '/') return env;
  mkdirSync(OWN_HOME, { recursive: true });
  return { ...env, HOME: OWN_HOME };
}
