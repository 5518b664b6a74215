import type { ExecTask } from '@synod/jobs';
import { checkFilesAndCwd, readBundles } from './bundles.js';
import { checkContainer, readImage, readMounts } from './containers.js';
import { containerNetworks, pullPolicies } from '../enums.js';
import { readExecLimits } from './exec-limits.js';
import { ARGUMENT_MAX_BYTES, ARGUMENTS_MAX, ENV_MAX, PATH_MAX_BYTES, PAYLOAD_MAX_BYTES } from '@synod/wire';
import type { Environment } from '@synod/wire';
import { base64, enumValue, inside, messageReader, orNone, text } from '../validation/reader.js';
import type { Rule } from '../validation/reader.js';
import { readRemoteFiles } from './remote-files.js';
import { POD_TEMPLATE_RULE, USER_RULE } from '../validation/rules.js';
import { checkNamedValues, secretReferences, secretNames, unmasked } from '../secrets/secrets.js';
import { readOutputPaths } from '../jobs/values.js';
import type { Violations } from '../validation/violations.js';

const ANY_TEXT = { maxCharacters: Number.MAX_SAFE_INTEGER };

const path =
  (rule: Rule<string>): Rule<string> =>
  (value, violations, prefix, field) => {
    const found = rule(value, violations, prefix, field);
    if (longerThan(found, PATH_MAX_BYTES - 1))
      violations.add(prefix, field, `is longer than ${PATH_MAX_BYTES - 1} bytes`);
    return found;
  };

const readVariables: Rule<ExecTask['env']> = (value, violations, prefix, field) =>
  violations.map(prefix, field, value, ENV_MAX, envProblem);
const readDirectory = path(text(ANY_TEXT));
const readSecretReferences = secretReferences(secretVariableProblem);
const readSecretNames = secretNames(secretVariableProblem);

const readFields = messageReader<ExecTask>(
  'ExecTask',
  {
    kind: () => 'exec',
    command: path(text(ANY_TEXT)),
    args: readArguments,
    env: readVariables,
    cwd: readDirectory,
    stdin: unmasked(base64(PAYLOAD_MAX_BYTES)),
    user: text(USER_RULE),
    limits: inside(readExecLimits),
    secrets: readSecretReferences,
    secretEnv: readSecretNames,
    script: orNone(readScript),
    files: readBundles,
    fetch: readRemoteFiles,
    image: readImage,
    pull: enumValue(pullPolicies, undefined),
    mounts: readMounts,
    network: enumValue(containerNetworks, undefined),
    podTemplate: orNone(text(POD_TEMPLATE_RULE)),
  },
  ['outputs'],
);

export function readExecTask(wire: object, prefix: string, violations: Violations): ExecTask {
  const task = readFields(wire, prefix, violations);
  const { command, outputs } = wire as { readonly command?: unknown; readonly outputs?: ArrayLike<unknown> | null };
  if (task.script === undefined && task.image === undefined && (command ?? '') === '') {
    violations.add(prefix, 'command', 'is missing: give a value, or give a script');
  } else if (task.script !== undefined && task.command !== '') {
    violations.add(prefix, 'script', 'is given together with command: keep one, and name the interpreter after #!');
  }
  if (task.fetch !== undefined && task.cwd !== '') {
    violations.add(
      prefix,
      'fetch',
      "is given together with cwd: files go to the attempt's own directory, so remove cwd",
    );
  }
  checkEnvironment(task, prefix, violations);
  checkFilesAndCwd(task, prefix, violations);
  checkContainer(task, prefix, violations);
  if (!outputs || outputs.length === 0) return task;
  return { ...task, outputs: readOutputPaths(outputs, prefix, violations) };
}

function readScript(value: unknown, violations: Violations, prefix: string, field: string): string {
  if (value === undefined || value === null || value === '') return '';
  const problem = scriptProblem(value);
  if (problem !== undefined) violations.add(prefix, field, problem);
  return value as string;
}

function scriptProblem(value: unknown): string | undefined {
  if (typeof value !== 'string') return `must be text, not ${typeof value}`;
  if (value.includes('\0')) return 'contains a NUL byte: a script must be text';
  if (longerThan(value, ARGUMENT_MAX_BYTES)) {
    return `is longer than ${ARGUMENT_MAX_BYTES} bytes: install it on the workers, and run it as a command`;
  }
  if (value.trim() === '') return 'is empty: write the commands to run';
  return /^\s*#![ \t]*(\r?\n|$)/.test(value)
    ? 'names no interpreter after #!: write one, such as #!/bin/bash'
    : undefined;
}

/** Validates the environment that a workflow passes on to its steps, by the rules for an exec task. */
export function readEnvironment(wire: Environment, prefix: string, violations: Violations): Environment {
  const environment = {
    env: readVariables(wire.env, violations, prefix, 'env'),
    cwd: readDirectory(wire.cwd, violations, prefix, 'cwd'),
    secrets: readSecretReferences(wire.secrets, violations, prefix, 'secrets'),
    secretEnv: readSecretNames(wire.secretEnv, violations, prefix, 'secret_env'),
  };
  checkEnvironment(environment, prefix, violations);
  return environment;
}

function checkEnvironment(environment: Environment, prefix: string, violations: Violations): void {
  const { env = {}, cwd = '', secretEnv, secrets } = environment;
  if (cwd !== '' && !cwd.startsWith('/')) {
    violations.add(prefix, 'cwd', 'is relative: give an absolute path, or none for a directory of the attempt');
  }
  checkNamedValues({ field: 'env', values: env, marked: secretEnv, references: secrets }, prefix, violations);
}

function readArguments(value: unknown, violations: Violations, prefix: string, field: string): readonly string[] {
  const args = violations.list(prefix, field, value, ARGUMENTS_MAX);
  for (let index = 0; index < args.length; index += 1) {
    const problem = argumentProblem(args[index]);
    if (problem !== undefined) violations.add(prefix, `${field}[${index}]`, problem);
  }
  return args as readonly string[];
}

function argumentProblem(value: unknown): string | undefined {
  if (typeof value !== 'string') return `must be text, not ${typeof value}`;
  if (value.includes('\0')) return 'contains a NUL byte, which no process can be given: use stdin';
  return longerThan(value, ARGUMENT_MAX_BYTES) ? `is longer than ${ARGUMENT_MAX_BYTES} bytes: use stdin` : undefined;
}

function envProblem(name: string, value: string): string | undefined {
  if (name === '') return 'has an empty name';
  if (name === '__proto__') return 'has a name that is not allowed';
  if (name.includes('=')) return 'has "=" in its name: the name ends before it';
  if (name.includes('\0') || value.includes('\0')) return 'contains a NUL byte: remove it';
  if (
    longerThan(name, ARGUMENT_MAX_BYTES - 1 - value.length) ||
    longerThan(value, ARGUMENT_MAX_BYTES - 1 - name.length)
  ) {
    return `is longer than ${ARGUMENT_MAX_BYTES} bytes: use stdin or a file`;
  }
  return undefined;
}

function secretVariableProblem(name: string): string | undefined {
  return /^[A-Za-z_]\w*$/.test(name) ? envProblem(name, '') : 'needs the name of a variable: letters, digits and "_"';
}

/** Whether `text` exceeds `maxBytes` in UTF-8. Counts bytes only when the string's length doesn't settle it. */
function longerThan(text: string, maxBytes: number): boolean {
  if (text.length * 3 <= maxBytes) return false;
  return text.length > maxBytes || Buffer.byteLength(text) > maxBytes;
}
