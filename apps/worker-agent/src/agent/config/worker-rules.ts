import { readdirSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Logger } from '@synod/base';
import { UsageError, type Environment } from '@synod/config';
import { proxyLogins, proxySettings } from '@synod/outbound';
import type { RpcSecurity } from '@synod/rpc';
import { withheldVariables, type WithheldVariables } from '../../shared/execution/inherited-environment.js';
import { GuardError } from '../../shared/platform/errors.js';
import { findUser } from '../../shared/platform/user.js';
import type { AgentOptions } from './options.js';
import { errnoOf } from '../../shared/platform/platform.js';
import type { HttpRules } from '../../shared/protocol/guard-protocol.js';
import type { ContainerRules } from './container-rules.js';

/**
 * What this host allows jobs to do. The agent sends these rules with every job to the guard, the process that runs
 * jobs. Sending them once isn't enough, because the guard keeps running when the agent is restarted with different
 * rules.
 */
export interface WorkerRules {
  readonly http: HttpRules;
  /** Texts to mask in the output of every job: the logins of this host's proxies. */
  readonly hidden?: readonly string[];
  /** Absolute paths of the allowed commands. If absent, any command is allowed. */
  readonly allowCommands?: readonly string[];
  /** Absolute path of the secrets directory, if the host has one. */
  readonly secrets?: string | undefined;
  /** The user for jobs that name no user. If absent, they run as the agent's user. */
  readonly jobUser?: string | undefined;
  /** The Unix users, besides `jobUser`, that a job may ask to run as. If absent, any user is allowed. */
  readonly allowUsers?: readonly string[] | undefined;
  /** Further variables that jobs of other users inherit. A final `*` stands for any rest of a name. */
  readonly keepEnv?: readonly string[] | undefined;
  readonly withheld?: WithheldVariables;
  /**
   * A job that runs as a different user than the agent gets its working directory inside this directory. See
   * `StartOrder.workDirectory`.
   */
  readonly workDirectory?: string | undefined;
  /** Absent if the agent runs no containers. */
  readonly containers?: ContainerRules | undefined;
}

const UNPRIVILEGED_USER = 'nobody';

/**
 * Builds, from the agent's options, the rules for running jobs on this host. Also logs any key or secret file that jobs
 * would be able to read, and the names of the variables that they don't inherit. Throws UsageError.
 */
export async function workerRules(
  options: AgentOptions,
  env: Environment,
  { tlsKeyFile, clusterKeyFile }: RpcSecurity,
  log: Logger,
): Promise<WorkerRules> {
  const { allowCommands, allowUsers, httpPrivateRedirects, httpForbidPrivate } = options;
  const proxy = proxySettings(options.outboundProxy, env);
  const secrets = directoryOf('--secrets', options.secrets);
  const keys = [tlsKeyFile, clusterKeyFile].filter((file) => file !== undefined);
  const protects = keys.length > 0 || secrets !== undefined;
  const dropsRoot = process.getuid?.() === 0 && (protects || allowUsers !== undefined);
  const jobUser = await otherUser(options.jobUser ?? (dropsRoot ? UNPRIVILEGED_USER : undefined));
  if (jobUser !== undefined) log.info({ jobUser }, 'jobs that name no user run as this user: see --job-user');
  else if (protects) log.info({}, 'jobs run as the agent’s own user, and can read its keys and secrets');
  const secretFiles = secrets === undefined ? [] : readdirSync(secrets).map((name) => join(secrets, name));
  const files = [...keys, ...secretFiles].filter(isPublic);
  if (files.length > 0) log.warn({ files }, 'every user of this host can read these, jobs too: chmod o-r them');
  const keepEnv = options.keepEnv?.map(checkedVariablePattern);
  const withheld = withheldVariables(env, keepEnv);
  logWithheld(withheld, log);
  return {
    http: { privateRedirects: httpPrivateRedirects, forbidPrivate: httpForbidPrivate, proxy },
    hidden: proxyLogins(proxy, env),
    ...(allowCommands === undefined ? {} : { allowCommands }),
    secrets,
    jobUser,
    keepEnv,
    withheld,
    workDirectory: directoryOf('--work-dir', options.workDir),
    allowUsers: allowUsers && [...allowUsers, ...(options.jobUser === undefined ? [] : [options.jobUser])],
  };
}

/** The error doesn't quote the pattern, which may be a name with a secret value. */
function checkedVariablePattern(pattern: string): string {
  if (/^[^=*\s]*\*?$/.test(pattern)) return pattern;
  throw new UsageError(
    { code: 'invalidValue', option: '--keep-env' },
    '--keep-env takes names without values, separated by commas, and a * only at the end of a name: JAVA_HOME,AWS_*',
  );
}

function logWithheld({ fromAllJobs, fromOtherUsers }: WithheldVariables, log: Logger): void {
  if (fromAllJobs.length > 0) log.info({ variables: fromAllJobs }, 'no job inherits these options and tokens');
  // Only root can run jobs as other users.
  if (fromOtherUsers.length > 0 && process.getuid?.() === 0) {
    log.info({ variables: fromOtherUsers }, 'jobs of other users don’t inherit these variables: see --keep-env');
  }
}

/**
 * Checks that the operating system user `name` exists, and returns `name`. Returns undefined if the agent already runs
 * as that user.
 */
async function otherUser(name: string | undefined): Promise<string | undefined> {
  if (name === undefined) return undefined;
  try {
    return (await findUser(name)).uid === process.getuid?.() ? undefined : name;
  } catch (error) {
    if (!(error instanceof GuardError)) throw error;
    throw new UsageError({ code: 'invalidValue', option: '--job-user' }, `--job-user: ${error.message}`);
  }
}

function directoryOf(option: string, path: string | undefined): string | undefined {
  if (path === undefined) return undefined;
  try {
    readdirSync(path);
    return resolve(path);
  } catch (error) {
    throw new UsageError(
      { code: 'invalidValue', option },
      `${option}: ${path} is not a directory that this agent can read (${errnoOf(error)})`,
    );
  }
}

/** Whether every user may read the file and traverse all directories above it. */
function isPublic(file: string): boolean {
  try {
    let path = realpathSync(file);
    if ((statSync(path).mode & 0o004) === 0) return false;
    for (; path !== dirname(path); path = dirname(path)) if ((statSync(dirname(path)).mode & 0o001) === 0) return false;
    return true;
  } catch {
    return false;
  }
}
