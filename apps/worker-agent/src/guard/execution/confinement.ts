import { GuardError } from '../../shared/platform/errors.js';

/** A process to start. */
export interface Invocation {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly cwd: string;
}

const SHELL_NAME = /^[A-Za-z_]\w*$/;

/**
 * Wraps a job's command in a shell script, so that root can safely start it as another user.
 *
 * The programs that switch the user run as root, so they must not get the job's environment or working directory. For
 * example, the job's LD_PRELOAD would run code as root. The job's variables (`names`) are therefore passed under
 * harmless names. The script, which already runs as the job's user, restores the variables and enters the directory.
 * Throws `variableUnusable`.
 */
export function confined({ command, args, env, cwd }: Invocation, names: readonly string[]): Invocation {
  const carried = names.map((name, at) => ({ name, carrier: `SYNOD_ENV_${at}` }));
  // Look for an environment variable whose name a shell can't export, such as `a-b`. Such variables are passed as
  // arguments to the `env` program instead. Arguments are visible in the process list, so secrets may not have such
  // names.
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
