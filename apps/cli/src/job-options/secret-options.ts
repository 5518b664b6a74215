import { UsageError } from '@synod/config';
import { placeholderInSecret } from '@synod/job-file';
import { Option, type Command } from 'commander';
import { keyValue } from '../flags/flags.js';
import { refuseReplacedBytes } from '../flags/utf8-arguments.js';

type Texts = Readonly<Record<string, string>>;

/** The flags about secrets, as parsed by commander. */
export interface SecretFlags {
  readonly secret?: Texts;
  readonly secretEnv?: Texts;
  readonly secretHeader?: Texts;
  readonly secretStdin?: boolean;
  readonly secretBody?: boolean;
  readonly secretPayload?: boolean;
}

/**
 * Adds the {@link SecretFlags} to a CLI command. `--secret-stdin`, `--secret-body` and `--secret-payload` are each
 * added only if the command has the flag that supplies that value. `env` is the CLI's own environment.
 */
export function addSecretFlags(command: Command, env: NodeJS.ProcessEnv): void {
  const add = (flags: string, description: string, parse?: (text: string, previous?: Texts) => Texts) => {
    const flag = new Option(flags, description).helpGroup('Secrets:');
    command.addOption(parse === undefined ? flag : flag.argParser(parse));
  };
  add(
    '--secret <name=secret>',
    'set an environment variable or request header from a secret: cluster:NAME for a named secret, or a file in ' +
      "the agent's --secrets directory; may be repeated",
    keyValue('--secret'),
  );
  add(
    '--secret-env <key[=value]>',
    'like --env, but the value is never shown; without a value, it is taken from your environment',
    (text, previous) => ({ ...previous, ...variable(text, env) }),
  );
  add('--secret-header <name:value>', 'like --header, but the value is never shown', (text, previous) => ({
    ...previous,
    ...header(text),
  }));
  for (const part of ['stdin', 'body', 'payload']) {
    if (command.options.some(({ long }) => long === `--${part}`))
      add(`--secret-${part}`, `mark the job's ${part} as secret, so that it is never shown`);
  }
}

function variable(text: string, env: NodeJS.ProcessEnv): Texts {
  const [, name = text, value = env[text]] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (value === undefined) throw invalid('--secret-env', 'KEY=VALUE, or the name of a variable that is exported here');
  refuseReplacedBytes(value, `the variable ${name}`);
  // A value from the environment is data, which may look like anything.
  const placeholder = name === text ? undefined : placeholderInSecret(value);
  if (placeholder === undefined) return { [name]: value };
  throw new UsageError(
    { code: 'invalidValue', option: '--secret-env' },
    `--secret-env has ${placeholder} in ${name}, which nothing has expanded: export ${name} with the real value, and write --secret-env ${name}`,
  );
}

function header(text: string): Texts {
  const [, name, value = ''] = /^([^:]+):(.*)$/s.exec(text) ?? [];
  if (name === undefined) throw invalid('--secret-header', 'NAME: VALUE');
  return { [name.trim()]: value.trim() };
}

/** Creates a usage error that doesn't quote the given value, because the value may be a secret. */
function invalid(option: string, form: string): UsageError {
  return new UsageError({ code: 'invalidValue', option }, `${option} takes ${form}`);
}

/** Converts `--secret` to the `secrets` field of an exec or HTTP task. */
export function secretFiles({ secret }: SecretFlags): { readonly secrets?: Texts } {
  return secret === undefined ? {} : { secrets: secret };
}

/**
 * Converts the secret flags to fields of a handler task (a job that calls a function in a worker).
 * @throws UsageError for `--secret` and `--secret-env`, because a handler would never receive those secrets
 */
export function handlerSecrets({ secret, secretEnv, secretPayload }: SecretFlags): {
  readonly secretPayload?: boolean;
} {
  if (secret === undefined && secretEnv === undefined) return secretPayload === undefined ? {} : { secretPayload };
  const option = secret === undefined ? '--secret-env' : '--secret';
  throw new UsageError(
    { code: 'invalidCombination', option },
    `${option} does not go with --handler, which has --secret-payload`,
  );
}

/**
 * Throws if `--secret-payload` is given for a command or HTTP job. Those jobs have no payload, so the flag would hide
 * nothing, and the user might believe that it did.
 */
export function refuseSecretPayload({ secretPayload }: SecretFlags): void {
  const option = '--secret-payload';
  if (secretPayload) throw new UsageError({ code: 'invalidCombination', option }, `${option} belongs to --handler`);
}
