import { chmod, chown, lstat, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ResultFiles } from '../execution/result-files.js';
import { HANDED_DIRECTORY } from '../execution/work-directory.js';
import type { StartOrder } from '../protocol/guard-protocol.js';
import type { AttemptDirectory } from '../storage/data-directory.js';
import type { BindMount } from '../protocol/container-order.js';

/** Where a container sees the attempt's working directory, which holds the job's files. */
export const WORK_TARGET = '/synod/work';
/** Where a container sees its script, its result file, the results and outputs of earlier steps, and a webhook's body. */
const HANDED_TARGET = '/synod/run';
export const SCRIPT_TARGET = `${HANDED_TARGET}/script`;

export interface UserIds {
  readonly uid: number;
  readonly gid: number;
}

/**
 * Who must be able to use the directories, if that is not the agent's own user. `anyone` is for an image with a user of
 * its own, whose id on the host is unknown.
 */
export type DirectoryUser = UserIds | 'anyone' | undefined;

export interface ContainerDirectories {
  readonly mounts: readonly BindMount[];
  /** The variables that name files in these directories, with the paths that the container sees. */
  readonly variables: Readonly<Record<string, string>>;
  readonly results: ResultFiles;
}

/**
 * Creates the two directories that an attempt shares with its container. They stay inside the attempt's directory,
 * which no other user of the host can enter. That directory itself is not mounted, because it holds the guard's
 * records.
 */
export async function createContainerDirectories(
  { results, webhookBody, values }: StartOrder,
  script: string | undefined,
  files: AttemptDirectory,
  user: DirectoryUser,
): Promise<ContainerDirectories> {
  const handed = join(files.root, HANDED_DIRECTORY);
  await mkdir(files.work, { recursive: true, mode: 0o700 });
  // A cluster that was restored from a backup may run an attempt number again. With inputs, the agent has done this.
  if (values?.hasInputs !== true) await rm(handed, { recursive: true, force: true });
  await mkdir(handed, { recursive: true, mode: 0o700 });
  const resultFiles = new ResultFiles(handed, undefined, values && files.largeResultFile);
  if (results !== undefined) await resultFiles.provide(results);
  if (webhookBody !== undefined) await resultFiles.provideWebhookBody(Buffer.from(webhookBody, 'base64'));
  if (script !== undefined) await writeFile(join(handed, 'script'), script, { mode: 0o600 });
  if (user !== undefined) for (const directory of [files.work, handed]) await handOver(directory, user);
  const variables = Object.entries(resultFiles.variables).map(
    ([name, path]) => [name, HANDED_TARGET + path.slice(handed.length)] as const,
  );
  return {
    mounts: [
      { source: files.work, target: WORK_TARGET, readOnly: false },
      { source: handed, target: HANDED_TARGET, readOnly: false },
    ],
    variables: Object.fromEntries(variables),
    results: resultFiles,
  };
}

/** Gives the user access to a tree. No process of the job exists yet, so the tree can't change meanwhile. */
export async function handOver(path: string, user: NonNullable<DirectoryUser>): Promise<void> {
  const found = await lstat(path);
  if (found.isSymbolicLink()) return;
  if (user === 'anyone') await chmod(path, ((found.mode & 0o700) >> 6) * 0o111);
  else await chown(path, user.uid, user.gid);
  if (found.isDirectory()) for (const name of await readdir(path)) await handOver(join(path, name), user);
}
