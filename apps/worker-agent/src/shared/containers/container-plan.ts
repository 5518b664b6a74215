import { posix } from 'node:path';
import type { Logger } from '@synod/base';
import type { ExecLimits } from '@synod/jobs';
import { NOT_EXECUTABLE } from '../execution/executable.js';
import type { ResultFiles } from '../execution/result-files.js';
import { findUser } from '../platform/user.js';
import { GuardError } from '../platform/errors.js';
import type { StartOrder } from '../protocol/guard-protocol.js';
import { cgroupLimits } from '../resources/cgroups.js';
import { interpreterOf, normalizeScript } from '../execution/interpreter.js';
import type { AttemptDirectory } from '../storage/data-directory.js';
import { provideAccount } from './container-account.js';
import { createContainerDirectories, SCRIPT_TARGET, WORK_TARGET } from './container-directories.js';
import type { DirectoryUser, UserIds } from './container-directories.js';
import type { ContainerOrder } from '../protocol/container-order.js';
import { LEASE_TARGET, type ContainerRecord } from './container-record.js';
import { containerVariables, type ContainerVariables } from './container-variables.js';
import { createArguments } from './create-arguments.js';
import type { Image } from './engine.js';
import { refusal } from './errors.js';
import { checkedMount } from './mounts.js';

export type ContainerStartOrder = StartOrder & { readonly container: ContainerOrder };

/** The shell of the image, which is needed only for a `umask`, for the limit `as` and for values that have several lines. */
const SHELL = '/bin/sh';

export interface PlanInputs {
  readonly files: AttemptDirectory;
  readonly record: ContainerRecord;
  readonly image: Image;
  /** The user that the job or the agent's `--job-user` names. */
  readonly user: UserIds | undefined;
  /** The values of the job's secrets, by variable. */
  readonly secrets: Readonly<Record<string, string>>;
  /** Returns the image's `/etc/passwd`, or undefined if that can't be read. */
  readonly readPasswd: () => Promise<string | undefined>;
}

export interface ContainerPlan {
  readonly createArguments: readonly string[];
  readonly variables: ContainerVariables;
  readonly results: ResultFiles;
  /** Describes the first program that the container runs, for the message that it is missing. */
  readonly program: string;
}

/** Makes the checks that need no image, so that a job that this host refuses pulls nothing. Returns the job's user. */
export async function checkContainerOrder(order: ContainerStartOrder, log: Logger): Promise<UserIds | undefined> {
  const { mounts, allowMounts, engine } = order.container;
  for (const mount of mounts) checkedMount(mount, allowMounts);
  checkOutputs(order);
  const missing = cgroupLimits(order.limits).flatMap(({ name }) => (engine.limits.includes(name) ? [] : [name]));
  if (missing.length > 0 && order.limits?.policy === 'require') {
    throw refusal(`${engine.kind} can't limit ${missing.join(' and ')} on this host`, NOT_EXECUTABLE);
  }
  if (missing.length > 0) log.warn({ key: order.key, missing }, 'an attempt runs without its preferred limits');
  return order.user === '' ? undefined : idsOf(order.user);
}

/** The agent reads a container's outputs from the attempt's working directory, so they can't be anywhere else. */
function checkOutputs({ values, cwd, container }: ContainerStartOrder): void {
  for (const output of values?.outputs ?? []) {
    const path = posix.resolve(WORK_TARGET, cwd, output);
    const mount = container.mounts.find(({ target }) => isWithin(path, target) || isWithin(target, path));
    if (isWithin(posix.resolve(WORK_TARGET, cwd), WORK_TARGET) && mount === undefined) continue;
    const problem =
      mount === undefined
        ? `leave out cwd, or set it within ${WORK_TARGET}`
        : `it overlaps the mount at ${mount.target}`;
    throw refusal(`the agent can't read the output ${path} from the container: ${problem}`, NOT_EXECUTABLE);
  }
}

function isWithin(path: string, directory: string): boolean {
  return posix.relative(directory, path).split('/')[0] !== '..';
}

/** Returns the working directory of a container that has outputs, relative to the attempt's own. */
export function outputSubdirectory({ cwd }: StartOrder): string {
  return posix.relative(WORK_TARGET, posix.resolve(WORK_TARGET, cwd));
}

/** Looks up a user of the host. A number needs no account there, because it may be meant for the image. */
async function idsOf(user: string): Promise<UserIds> {
  try {
    return await findUser(user);
  } catch (error) {
    if (!(error instanceof GuardError) || error.code !== 'userUnknown' || !/^[1-9]\d{0,8}$/.test(user)) throw error;
    return { uid: Number(user), gid: Number(user) };
  }
}

/** Prepares the attempt's directories, and decides how its container is created. Throws `containerRefused`. */
export async function planContainer(order: ContainerStartOrder, inputs: PlanInputs): Promise<ContainerPlan> {
  const { container, limits } = order;
  const { files, record, image } = inputs;
  const script = container.script === undefined ? undefined : normalizeScript(container.script);
  const user = containerUser(inputs.user, image, container.engine.rootless);
  const directories = await createContainerDirectories(order, script, files, user.directories);
  const account = await provideAccount({
    attemptRoot: files.root,
    chosenUser: user.flag,
    imageUser: image.user,
    directoryUser: user.directories,
    jobMounts: container.mounts,
    readPasswd: inputs.readPasswd,
  });
  const variables = containerVariables({
    ...account.variables,
    ...order.env,
    ...inputs.secrets,
    ...gpuVariables(container.gpus),
    ...directories.variables,
    SYNOD_JOB_ID: order.jobId,
    SYNOD_ATTEMPT: String(order.attempt),
    SYNOD_FENCING_TOKEN: order.fencingToken,
    SYNOD_WORKER_ID: order.workerId,
  });
  const command = commandOf(order, script, image);
  const prelude = [...variables.prelude, ...limitCommands(limits)];
  const usesShell = prelude.length > 0;
  const args = createArguments(container, {
    name: record.name,
    imageId: image.id,
    command: usesShell ? [SHELL, '-c', [...prelude, 'exec "$@"'].join('\n'), 'synod', ...command] : command,
    workDirectory: workDirectoryOf(order, image),
    user: user.flag,
    ownMounts: [
      { source: record.leaseDirectory, target: LEASE_TARGET, readOnly: true },
      ...directories.mounts,
      ...account.mounts,
    ],
    // The links are resolved again, because they may have changed during the pull.
    jobMounts: container.mounts.map((mount) => checkedMount(mount, container.allowMounts)),
    carriedNames: Object.keys(variables.carried),
    hasStdin: order.stdin !== '',
    limits,
  });
  const program = usesShell
    ? `${SHELL}, which is needed for a umask, the ulimit "as" or a variable of several lines`
    : (command[0] ?? '');
  return { createArguments: args, variables, results: directories.results, program };
}

/**
 * A container runs as the user that a plain command would run as. The exception is a job that would run as root only
 * because the agent does: it gets the image's user.
 */
export function containerUser(
  named: UserIds | undefined,
  image: Pick<Image, 'user'>,
  isRootless: boolean,
  own = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 },
): { readonly flag: string | undefined; readonly directories: DirectoryUser } {
  // An agent without root can kill only its own user's processes, and delete only that user's files.
  if (own.uid !== 0) return { flag: isRootless ? '0:0' : `${own.uid}:${own.gid}`, directories: undefined };
  if (named !== undefined) return { flag: `${named.uid}:${named.gid}`, directories: named };
  return { flag: undefined, directories: /^(0|root)?(:|$)/.test(image.user) ? undefined : 'anyone' };
}

/** Returns the shell commands that set the limits for which the engines have no flag. */
function limitCommands(limits: ExecLimits | undefined): string[] {
  const commands = limits?.umask === undefined ? [] : [`umask ${limits.umask.toString(8)}`];
  const addressSpace = limits?.ulimits.find(({ name }) => name === 'as');
  if (addressSpace === undefined) return commands;
  const kibibytes = (bytes: number) => (bytes < 0 ? 'unlimited' : String(Math.floor(bytes / 1_024)));
  const { soft, hard } = addressSpace;
  return [...commands, `ulimit -S -v ${kibibytes(soft)} && ulimit -H -v ${kibibytes(hard)} || exit ${NOT_EXECUTABLE}`];
}

function commandOf({ command, args }: StartOrder, script: string | undefined, image: Image): readonly string[] {
  if (script !== undefined) {
    const interpreter = interpreterOf(script);
    return [interpreter.program, ...interpreter.args, SCRIPT_TARGET, ...args];
  }
  if (command !== '') return [command, ...args];
  const ofImage = [...image.entrypoint, ...(args.length > 0 ? args : image.args)];
  if (ofImage.length > 0) return ofImage;
  throw refusal('neither the job nor its image names a command', NOT_EXECUTABLE);
}

/** A job with files or outputs starts in the attempt's directory. Any other job starts where its image wants it to. */
function workDirectoryOf({ cwd, prepared, values }: StartOrder, image: Image): string {
  const imageHasOne = image.workDirectory !== '' && image.workDirectory !== '/';
  const needsOwn = prepared === true || (values?.outputs.length ?? 0) > 0;
  return posix.resolve(imageHasOne && !needsOwn ? image.workDirectory : WORK_TARGET, cwd);
}

function gpuVariables(gpus: readonly string[]): Record<string, string> {
  // CUDA images ask for all GPUs with this variable, and NVIDIA's runtime would grant that.
  if (gpus.length === 0) return { NVIDIA_VISIBLE_DEVICES: 'void' };
  // A container sees only its own GPUs, and numbers them from 0.
  return { NVIDIA_VISIBLE_DEVICES: gpus.join(), CUDA_VISIBLE_DEVICES: gpus.map((_, index) => index).join() };
}
