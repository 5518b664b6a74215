import { GuardError } from '../guard/errors.js';

/** A process to start. */
export interface Invocation {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly cwd: string;
}

const SHELL_NAME = /^[A-Za-z_]\w*$/;

/**
 * Rewrites an invocation that root starts as another user. The setup tools run as root and must take nothing from the
 * job: its LD_PRELOAD would run inside them, and its working directory might be one that the user can't reach. So the
 * job's variables (`names`) are passed under other names, and a shell that already runs as the user enters the
 * directory and restores them. Throws `variableUnusable`.
 */
export function confined({ command, args, env, cwd }: Invocation, names: readonly string[]): Invocation {
  const carried = names.map((name, at) => ({ name, carrier: `SYNOD_ENV_${at}` }));
  // Names that a shell can't export are set through `env`. Its arguments show in the process list, which is why secrets
  // can't have such names.
  const nonShellName = names.find((name) => !SHELL_NAME.test(name));
  if (nonShellName !== undefined && command.includes('=')) {
    const message = `a command with "=" in its path can't be given the variable ${nonShellName} on this host: rename one of them`;
    throw new GuardError({ code: 'variableUnusable', variable: nonShellName }, message);
  }
  const script = [
    'cd -P "$1" || exit 126; shift',
    ...carried.map(({ name, carrier }) => {
      const set = SHELL_NAME.test(name) ? `command export "$${carrier}"` : `set -- "$${carrier}" "$@"`;
      return `${set}; unset ${carrier}`;
    }),
    nonShellName === undefined ? 'exec "$@"' : 'exec /usr/bin/env -- "$@"',
  ];
  const jobVariables = new Set(names);
  return {
    command: '/bin/sh',
    args: ['-c', script.join('\n'), 'synod', cwd, command, ...args],
    env: {
      ...Object.fromEntries(Object.entries(env).filter(([name]) => !jobVariables.has(name))),
      ...Object.fromEntries(carried.map(({ name, carrier }) => [carrier, `${name}=${env[name]}`])),
    },
    cwd: '/',
  };
}
