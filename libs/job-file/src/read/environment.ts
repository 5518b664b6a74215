import type { ExecTaskSpec, JobSpec, WorkflowTaskSpec } from '@synod/client';
import { inheritedEnvironment } from '@synod/wire';
import { imageField } from './containers.js';
import { malformed, scalar, textMap } from './fields.js';
import type { Fields } from './fields.js';
import type { FilePlace } from './file-place.js';
import { parseFiles } from './files.js';

/** The keys that can stand beside `jobs`, or beside the command of a single job, to describe the environment. */
export const ENVIRONMENT_KEYS: readonly string[] = ['env', 'cwd', 'secrets', 'secretEnv', 'files', 'image'];

type Environment = Omit<WorkflowTaskSpec, 'steps'>;

/** Parses the keys of {@link ENVIRONMENT_KEYS}. The result has only the keys that are present. */
export function parseEnvironment(fields: Fields, place: FilePlace): Environment {
  const { env, cwd, secrets, secretEnv, files } = fields;
  if (secretEnv !== undefined && !Array.isArray(secretEnv))
    throw malformed(place.at('secretEnv'), 'needs a list of names');
  return {
    ...(env === undefined ? {} : { env: textMap(env, place.at('env')) }),
    ...(cwd === undefined ? {} : { cwd: scalar(cwd, place.at('cwd')) }),
    ...(secrets === undefined ? {} : { secrets: textMap(secrets, place.at('secrets')) }),
    ...(secretEnv === undefined ? {} : { secretEnv: secretEnv.map((name) => scalar(name, place.at('secretEnv'))) }),
    ...(files === undefined ? {} : { files: parseFiles(files, place.at('files')) }),
    ...imageField(fields, place),
  };
}

/**
 * Lets a command, or the commands of a workflow, inherit an environment. The cluster passes it on to their `onFailure`
 * job. A request or a handler has no environment, so its `onFailure` command inherits directly.
 */
export function inEnvironment(job: JobSpec, outer: Environment): JobSpec {
  if (Object.keys(outer).length === 0) return job;
  if (job.exec !== undefined) return { ...job, exec: inheriting(job.exec, outer) };
  if (job.workflow !== undefined) return { ...job, workflow: inheriting(job.workflow, outer) };
  const { onFailure } = job;
  if (onFailure?.exec === undefined) return job;
  return { ...job, onFailure: inEnvironment(onFailure, fittingDirectory(onFailure.exec, outer)) };
}

/** A command works either in its `cwd` or among its files. This leaves out what contradicts its own choice. */
function fittingDirectory(own: ExecTaskSpec, environment: Environment): Environment {
  const { cwd: _cwd, ...withoutCwd } = environment;
  const { files: _files, ...withoutFiles } = environment;
  if (own.cwd) return withoutFiles;
  return (own.files ?? own.fetch) === undefined ? environment : withoutCwd;
}

/** The task's own files come last, so that they replace inherited ones of the same name. */
function inheriting<Task extends Environment>(task: Task, { image, ...outer }: Environment): Task {
  const inImage = image === undefined ? task : { image, ...task };
  if (Object.keys(outer).length === 0) return inImage;
  const files = outer.files === undefined ? {} : { files: [...outer.files, ...(task.files ?? [])] };
  return { ...inImage, ...inheritedEnvironment(task, outer), ...files };
}

/** Applies the environment keys that a job has beside its task. Throws if the task runs no command. */
export function inOwnEnvironment(job: JobSpec, fields: Fields, place: FilePlace): JobSpec {
  const key = ENVIRONMENT_KEYS.find((name) => name in fields);
  if (key !== undefined && job.exec === undefined && job.workflow === undefined)
    throw malformed(place.at(key, ''), `has the key ${key}, which is only for commands and scripts`);
  return inEnvironment(job, parseEnvironment(fields, place));
}
