import type { ExecTaskSpec, JobSpec } from '@synod/client';
import { UsageError } from '@synod/config';
import { outputPath } from '@synod/job-file';
import { Packer } from '../files/packer.js';
import { shellWord } from '../text/shell-word.js';
import { containerFields, refuseWithoutImage } from './container-options.js';
import { jobOptions, type JobFlags } from './job-options.js';
import { limitsOf } from './limit-options.js';
import { refuseSecretPayload, secretFiles } from './secret-options.js';

/**
 * Matches a command name that is probably a whole shell line, because it contains whitespace. It doesn't match a name
 * that starts with `/`, `./` or `../`, because a path may contain spaces.
 */
const SHELL_LINE = /^(?!\.{0,2}\/).*\s/s;

/** Builds the spec of a job that runs `words` as a command, or as the arguments of a script or an entrypoint. */
export async function execSpec(
  words: readonly string[],
  flags: JobFlags,
  stdin: Uint8Array | undefined,
): Promise<JobSpec> {
  refuseWithoutImage(flags);
  const mayLackCommand = flags.script !== undefined || (flags.image !== undefined && words.length === 0);
  if ((words[0] ?? '') === '' && !mayLackCommand && !flags.keepEntrypoint)
    throw new UsageError(
      { code: 'missingValue' },
      "the command is missing; put it behind --, as in: synod run -- sh -c 'echo hello'",
    );
  refuseSecretPayload(flags);
  return {
    ...jobOptions(flags),
    exec: { command: '', ...(await execFields(words, flags, stdin)), ...secretFiles(flags) },
  };
}

/**
 * Converts the arguments and flags to the fields of an exec task. The result has a `command` only if they name what to
 * run. The files of `--with` are packed, but not uploaded.
 */
export async function execFields(
  words: readonly string[],
  flags: JobFlags,
  stdin: Uint8Array | undefined,
): Promise<Partial<ExecTaskSpec>> {
  const limits = limitsOf(flags);
  if (flags.secretStdin && stdin === undefined) {
    throw new UsageError({ code: 'invalidCombination', option: '--secret-stdin' }, '--secret-stdin needs --stdin');
  }
  if (flags.with !== undefined && flags.cwd !== undefined) {
    const message = "--with and --cwd exclude each other: the files go into the attempt's own directory";
    throw new UsageError({ code: 'invalidCombination', option: '--with' }, message);
  }
  return {
    ...programFields(words, flags),
    ...containerFields(flags),
    ...(flags.env === undefined ? {} : { env: flags.env }),
    ...(flags.secretEnv === undefined
      ? {}
      : { env: { ...flags.env, ...flags.secretEnv }, secretEnv: Object.keys(flags.secretEnv) }),
    ...(flags.secretStdin ? { secretStdin: true } : {}),
    ...(flags.cwd === undefined ? {} : { cwd: flags.cwd }),
    ...(flags.with === undefined ? {} : { files: [await new Packer().pack('.', flags.with, '--with')] }),
    ...(flags.outputs === undefined ? {} : { outputs: flags.outputs.map(outputPath) }),
    ...(flags.user === undefined ? {} : { user: flags.user }),
    ...(stdin === undefined ? {} : { stdin }),
    ...(limits === undefined ? {} : { limits }),
  };
}

function programFields(words: readonly string[], { script, keepEntrypoint }: JobFlags): Partial<ExecTaskSpec> {
  if (script !== undefined && keepEntrypoint) {
    const message = '--keep-entrypoint and --script exclude each other: a script replaces the entrypoint';
    throw new UsageError({ code: 'invalidCombination', option: '--keep-entrypoint' }, message);
  }
  if (script !== undefined) return { command: '', script, args: words };
  return keepEntrypoint ? { command: '', args: words } : commandFields(words);
}

/** Whether the words after `--` are the arguments of a script or an entrypoint, so that the first is no command. */
export function takesArguments({ script, keepEntrypoint }: JobFlags): boolean {
  return script !== undefined || keepEntrypoint === true;
}

function commandFields([command = '', ...args]: readonly string[]): Partial<ExecTaskSpec> {
  if (args.length === 0 && SHELL_LINE.test(command)) {
    const advice = `for a line of the shell put this behind --: sh -c ${shellWord(command)}`;
    throw new UsageError({ code: 'invalidValue' }, `${JSON.stringify(command)} is the name of no program; ${advice}`);
  }
  return command === '' ? {} : { command, args };
}

const EXEC_FLAGS = {
  script: '--script',
  with: '--with',
  outputs: '--outputs',
  image: '--image',
  keepEntrypoint: '--keep-entrypoint',
  pull: '--pull',
  mount: '--mount',
  network: '--network',
  podTemplate: '--pod-template',
  env: '--env',
  cwd: '--cwd',
  user: '--user',
  stdin: '--stdin',
  umask: '--umask',
  ulimit: '--ulimit',
  memory: '--memory',
  cpus: '--cpus',
  pids: '--pids',
  limitsPolicy: '--limits-policy',
  secretEnv: '--secret-env',
  secretStdin: '--secret-stdin',
} as const;

/**
 * Refuses flags that apply only to jobs that run a command, so that they aren't silently ignored on an HTTP or handler
 * job. `what` is the flag that chose that kind of job, such as `--http`.
 */
export function refuseExecFlags(flags: JobFlags & { readonly stdin?: boolean }, what: string): void {
  for (const [key, flag] of Object.entries(EXEC_FLAGS)) {
    if (flags[key as keyof typeof EXEC_FLAGS] === undefined) continue;
    throw new UsageError(
      { code: 'invalidCombination', option: flag },
      `${flag} is for commands; it does not go with ${what}`,
    );
  }
}
