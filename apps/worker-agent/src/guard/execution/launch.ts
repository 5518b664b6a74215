import { spawn, type ChildProcess } from 'node:child_process';
import {
  chownSync,
  closeSync,
  fchownSync,
  mkdirSync,
  openSync,
  rmSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { Socket } from 'node:net';
import { dirname, join, resolve } from 'node:path';
import type { Readable } from 'node:stream';
import type { Logger } from '@synod/base';
import type { AttemptDirectory } from '../../shared/storage/data-directory.js';
import type { StartOrder, ValuesToStore } from '../../shared/protocol/guard-protocol.js';
import { errnoOf, messageOf } from '../../shared/platform/platform.js';
import { otherUserEnvironment } from '../../shared/execution/inherited-environment.js';
import { familyVariable } from '../../shared/execution/process-family.js';
import {
  HANDED_DIRECTORY,
  createOutsideWorkDirectory,
  openOutsideWorkDirectory,
  reclaimWorkDirectory,
} from '../../shared/execution/work-directory.js';
import type { FifoPool } from '../output/fifo-pool.js';
import type { PipeEnds } from '../output/reusable-fifos.js';
import type { Cgroups, Containment } from '../../shared/resources/cgroups.js';
import { cgroupLimits } from '../../shared/resources/cgroups.js';
import { commandLine, type CommandLine, type Setting } from '../../shared/execution/command-line.js';
import { confined, type Invocation } from './confinement.js';
import { isShortage } from '../../shared/platform/errors.js';
import {
  allowedPath,
  findExecutable,
  missingInterpreter,
  NOT_EXECUTABLE,
  NOT_FOUND,
} from '../../shared/execution/executable.js';
import { ResultFiles } from '../../shared/execution/result-files.js';
import type { LeftResult } from '../../shared/execution/result-files.js';
import { readSecrets } from '../secrets/secrets.js';
import { findUser, type HostUser } from '../../shared/platform/user.js';

/** A command that was started successfully. */
export interface Launched {
  readonly kind: 'launched';
  readonly child: ChildProcess;
  readonly pid: number;
  readonly stdout: Readable;
  readonly stderr: Readable;
  readonly contained: Containment | undefined;
  /** Secret values to mask in the command's output. */
  readonly hidden: readonly Buffer[];
  readonly tidy: (() => void) | undefined;
  readonly takeResult: () => LeftResult | Promise<LeftResult>;
  readonly outputPlace: Pick<ValuesToStore, 'cwd' | 'user'>;
}

/**
 * The result for a command that could not be started. The attempt fails with the exit status that a shell would give,
 * such as 127 for "not found". If the host is at fault, the attempt is `lost` instead.
 */
export interface LaunchRefused {
  readonly kind: 'refused';
  readonly outcome: 'failed' | 'lost';
  readonly exitCode: number | null;
  readonly message: string;
  readonly errorType?: 'notStarted';
}

export interface LaunchModules {
  /** The variables that a job of the agent's own user inherits, from `inheritedEnvironment`. */
  readonly env: NodeJS.ProcessEnv;
  readonly fifos: FifoPool;
  readonly cgroups: Cgroups | undefined;
  /**
   * The soft limit on open files (`ulimit -n`) for jobs' commands. If undefined, commands inherit the limit of this
   * process.
   */
  readonly openFiles: Promise<string | undefined>;
  readonly log: Logger;
}

/** Starts a job's command in a new Unix session and process group, with the command as their leader. */
export async function launch(
  given: StartOrder,
  files: AttemptDirectory,
  { env: inherited, fifos, cgroups, openFiles, log }: LaunchModules,
): Promise<Launched | LaunchRefused> {
  const handedOver: number[] = [];
  const outputs: Output[] = [];
  let launched: Launched | undefined;
  let contained: Containment | undefined;
  try {
    const { values, hidden } = await readSecrets(given);
    const order = { ...given, env: { ...given.env, ...values } };
    const user = order.user === '' ? undefined : await findUser(order.user);
    // Only root can switch users. If the agent isn't root, `findUser` has already ensured that no switch is needed.
    const switchUser = process.getuid?.() === 0 ? user : undefined;
    const work = createDirectories(order, files, switchUser);
    const results = await resultFiles(order, work, files, switchUser);
    const cwd = order.cwd || work;
    const badCwd = refuseCwd(cwd);
    if (badCwd !== undefined) return badCwd;
    const env = Object.assign(attemptEnvironment(inherited, order, user, files), results.variables);
    const command = allowedCommand(order, env, cwd);
    if (typeof command !== 'string') return command;
    order.command = command;
    const group = cgroups?.create(order.key, order.limits);
    contained = group?.group;
    const missing = group?.missing ?? cgroupLimits(order.limits).map(({ name }) => name);
    const unlimited = refuseMissing(order, missing, log);
    if (unlimited !== undefined) return unlimited;
    const line = lineOf(order, env, cwd, { user: switchUser, cgroup: contained?.path, openFiles: await openFiles });
    if ('kind' in line) return line;
    for (let stream = 0; stream < 2; stream++) outputs.push(openOutput(await fifos.take(), handedOver));
    if (switchUser !== undefined) for (const fd of handedOver) fchownSync(fd, switchUser.uid, switchUser.gid);
    const child = spawn(line.command, line.args, {
      cwd: line.cwd,
      env: line.env,
      stdio: [openStdin(order, files, handedOver, switchUser), ...outputs.map((it) => it.stdio)],
      detached: true,
      ...(switchUser === undefined || line.becomesUser ? {} : { uid: switchUser.uid, gid: switchUser.gid }),
    });
    if (child.pid === undefined) {
      return refusedBy(await new Promise<Error>((resolve) => child.once('error', resolve)), order.command);
    }
    // Ignore later errors, such as a signal that could not be sent. Only the exit matters.
    child.on('error', () => undefined);
    const stdout = outputs[0]?.reader ?? (child.stdout as Readable);
    const stderr = outputs[1]?.reader ?? (child.stderr as Readable);
    const tidy = switchUser && (() => reclaimWorkDirectory(files));
    const takeResult = () => results.take(hidden);
    const outputPlace = {
      ...(order.cwd === '' ? {} : { cwd: resolve(order.cwd) }),
      ...(switchUser === undefined || switchUser.uid === 0 ? {} : { user: switchUser }),
    };
    launched = {
      kind: 'launched',
      child,
      pid: child.pid,
      stdout,
      stderr,
      contained,
      hidden,
      tidy,
      takeResult,
      outputPlace,
    };
    return launched;
  } catch (error) {
    return refusedBy(error, given.command);
  } finally {
    for (const fd of handedOver) closeSync(fd);
    if (launched === undefined) {
      for (const output of outputs) output.reader?.destroy();
      void contained?.end();
      reclaimWorkDirectory(files);
    }
  }
}

/**
 * Returns the command to run, or a refusal if the agent's `--allow-commands` option forbids it. With that option,
 * `LD_*` environment variables are forbidden too, because they could load other code into an allowed command.
 */
function allowedCommand(order: StartOrder, env: NodeJS.ProcessEnv, cwd: string): string | LaunchRefused {
  const { allowCommands: allowed, command } = order;
  if (allowed === undefined) return command;
  const file = findExecutable(command, env.PATH, cwd);
  // The files that came with a job have no executable bits on this host, so they are not found.
  const isOwnFile = file === undefined && order.prepared === true && whyNot(command, cwd) === 'EACCES';
  if (file === undefined && !isOwnFile) return command;
  const program = file === undefined ? undefined : allowedPath(file, allowed);
  if (program === undefined) {
    return notExecutable(`this host does not allow ${file ?? command}; allowed are: ${allowed.join(', ')}`);
  }
  const preloads = Object.keys(order.env).find((name) => name.startsWith('LD_'));
  if (preloads === undefined) return program;
  return notExecutable(`this host allows some commands only, and so no ${preloads} in their environment`);
}

function refuseMissing(
  { key, limits }: StartOrder,
  missing: readonly string[],
  log: Logger,
): LaunchRefused | undefined {
  if (missing.length === 0 || limits === undefined) return undefined;
  if (limits.policy === 'require') {
    return notExecutable(
      `this host can't limit ${missing.join(' and ')}: its agent has no control group that can (--cgroup)`,
    );
  }
  log.warn({ key, missing }, 'an attempt runs without its preferred limits');
  return undefined;
}

/**
 * Builds the command line, and checks that the job's program exists. The program may be started through a tool such as
 * `prlimit`, which would report a missing program only as an exit status.
 */
function lineOf(
  order: StartOrder,
  env: NodeJS.ProcessEnv,
  cwd: string,
  setting: Pick<Setting, 'user' | 'cgroup' | 'openFiles'>,
): (CommandLine & Invocation) | LaunchRefused {
  const { command, args, limits } = order;
  const asGiven = { command, args, env, cwd };
  const inner = order.confined && setting.user !== undefined ? confined(asGiven, Object.keys(order.env)) : asGiven;
  const line = commandLine(inner.command, inner.args, { limits, path: process.env.PATH, ...setting });
  if ('missing' in line) return notExecutable(`this host has no ${line.missing}, which limits need`);
  const found = findExecutable(command, env.PATH, cwd);
  if (found === undefined) return refusedBy(Object.assign(new Error(command), { code: whyNot(command, cwd) }), command);
  const interpreter = missingInterpreter(found);
  if (interpreter === undefined) return Object.assign({}, inner, line);
  const message = `cannot execute ${command}: its first line asks for ${JSON.stringify(interpreter)}, which is not there`;
  const why = interpreter.endsWith('\r') ? '; the file has Windows line endings' : '';
  return { kind: 'refused', outcome: 'failed', exitCode: NOT_FOUND, message: `${message}${why}` };
}

function whyNot(command: string, cwd: string): 'EACCES' | 'ENOENT' {
  return command.includes('/') && statSync(resolve(cwd, command), { throwIfNoEntry: false }) ? 'EACCES' : 'ENOENT';
}

function notExecutable(message: string): LaunchRefused {
  return { kind: 'refused', outcome: 'failed', exitCode: NOT_EXECUTABLE, message };
}

interface Output {
  readonly stdio: number | 'pipe';
  /**
   * The read end of the pipe that carries the command's output. Undefined if no pipe was prepared, in which case
   * `spawn` creates the stream.
   */
  readonly reader: Readable | undefined;
}

function openOutput(ends: PipeEnds | undefined, handedOver: number[]): Output {
  if (ends === undefined) return { stdio: 'pipe', reader: undefined };
  handedOver.push(ends.writeFd);
  const reader = new Socket({ fd: ends.readFd, readable: true, writable: false });
  reader.once('close', () => ends.release(reader.readableEnded));
  return { stdio: ends.writeFd, reader };
}

/**
 * Builds the command's environment from four sources, each overriding the previous: what the job inherits from the
 * agent, the user account's variables, the job's variables, and Synod's own variables.
 */
function attemptEnvironment(
  inherited: NodeJS.ProcessEnv,
  order: StartOrder,
  user: HostUser | undefined,
  files: AttemptDirectory,
): NodeJS.ProcessEnv {
  const isOtherUser = user !== undefined && user.uid !== process.getuid?.();
  return {
    ...(isOtherUser ? otherUserEnvironment(inherited, order.keepEnv) : inherited),
    ...(user === undefined ? {} : { HOME: user.home, USER: user.name, LOGNAME: user.name }),
    ...order.env,
    SYNOD_JOB_ID: order.jobId,
    SYNOD_ATTEMPT: String(order.attempt),
    SYNOD_FENCING_TOKEN: order.fencingToken,
    SYNOD_WORKER_ID: order.workerId,
    ...familyVariable(files.root),
  };
}

/**
 * Prepares the files from which a job reads the results of earlier workflow steps, and the file to which it writes its
 * own result. If the job runs as a different user than the agent, the files are placed next to the job's working
 * directory, where that user can reach them.
 */
async function resultFiles(
  { results, webhookBody, values }: StartOrder,
  work: string,
  files: AttemptDirectory,
  user: HostUser | undefined,
): Promise<ResultFiles> {
  const owner = work === files.work ? undefined : user;
  const directory = owner === undefined ? files.root : join(dirname(work), HANDED_DIRECTORY);
  if (owner !== undefined) mkdirSync(directory, { recursive: true, mode: 0o700 });
  const prepared = new ResultFiles(directory, owner, values && files.largeResultFile);
  if (results !== undefined) await prepared.provide(results);
  if (webhookBody !== undefined) await prepared.provideWebhookBody(Buffer.from(webhookBody, 'base64'));
  if (owner !== undefined) chownSync(directory, owner.uid, owner.gid);
  return prepared;
}

/** Creates the attempt's directories and returns the path of its default working directory. */
function createDirectories(order: StartOrder, files: AttemptDirectory, user: HostUser | undefined): string {
  // Creating the parent first saves the failed `mkdir` with which `recursive` would find out that it is missing.
  const isNew = mkdirSync(files.root, { recursive: true, mode: 0o700 }) !== undefined;
  // A cluster that was restored from a backup may run an attempt number again. The watchdog would spare the new
  // attempt if it found the old one's end.
  if (!isNew) rmSync(files.endedFile, { force: true });
  mkdirSync(files.work, { recursive: true, mode: 0o700 });
  if (user === undefined || user.uid === 0) return files.work;
  try {
    if (order.prepared !== true && order.values?.hasInputs !== true)
      createOutsideWorkDirectory(files, order.workDirectory);
    return openOutsideWorkDirectory(files, user);
  } catch (cause) {
    // The working directory for the job's user could not be created. A job that sets `cwd` can run without that
    // directory, although it can't write a result file. A workflow step can't run, because the files with the earlier
    // steps' results would be placed there. The same holds for a webhook's body.
    if (order.cwd !== '' && order.results === undefined && order.webhookBody === undefined) return files.work;
    // Wrap the error, or an ENOENT would be reported as "command not found".
    throw isShortage(cause)
      ? cause
      : new Error(`no working directory could be created: ${messageOf(cause)}`, { cause });
  }
}

function refuseCwd(cwd: string): LaunchRefused | undefined {
  const stat = statSync(cwd, { throwIfNoEntry: false });
  if (stat?.isDirectory() === true) return undefined;
  const what = stat === undefined ? 'does not exist' : 'is not a directory';
  return { kind: 'refused', outcome: 'failed', exitCode: NOT_EXECUTABLE, message: `working directory ${cwd} ${what}` };
}

/**
 * Provides the command's stdin as a file rather than a pipe. That way, no process has to keep writing to a pipe, and
 * the command can open `/dev/stdin`.
 */
function openStdin(
  order: StartOrder,
  files: AttemptDirectory,
  open: number[],
  user: HostUser | undefined,
): 'ignore' | number {
  if (order.stdin === '') return 'ignore';
  const path = join(files.root, 'stdin');
  writeFileSync(path, Buffer.from(order.stdin, 'base64'), { mode: 0o600 });
  const fd = openSync(path, 'r');
  open.push(fd);
  if (user !== undefined) fchownSync(fd, user.uid, user.gid);
  unlinkSync(path);
  return fd;
}

function refusedBy(error: unknown, command: string): LaunchRefused {
  if (isShortage(error)) {
    return {
      kind: 'refused',
      outcome: 'lost',
      exitCode: null,
      message: `the host could not start it: ${messageOf(error)}`,
      errorType: 'notStarted',
    };
  }
  const code = errnoOf(error);
  const [exitCode, message] =
    code === 'ENOENT' || code === 'ENOTDIR'
      ? [NOT_FOUND, `command not found: ${command}`]
      : code === 'EACCES' || code === 'EPERM' || code === 'ENOEXEC'
        ? [NOT_EXECUTABLE, `cannot execute ${command}: ${messageOf(error)}`]
        : [NOT_EXECUTABLE, messageOf(error)];
  return { kind: 'refused', outcome: 'failed', exitCode, message };
}
