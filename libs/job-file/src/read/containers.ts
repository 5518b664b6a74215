import type { ExecTaskSpec, JobSpec, Mount } from '@synod/client';
import { ENUM_NAMES } from '@synod/wire';
import { parseImage, parseMount } from '../values/containers.js';
import { flag, isFields, malformed, parsed, refuseUnknown, scalar } from './fields.js';
import type { Fields } from './fields.js';
import type { FilePlace } from './file-place.js';

/** The settings of a container. Unlike `image`, they are not inherited. */
export const CONTAINER_KEYS: readonly string[] = ['pull', 'mounts', 'network', 'podTemplate'];

/** Parses the key `image`. The result is empty if that key is absent. @throws JobFileError */
export function imageField({ image }: Fields, place: FilePlace): Pick<ExecTaskSpec, 'image'> {
  return image === undefined ? {} : { image: parsed(image, place.at('image'), parseImage) };
}

/** Parses the keys of {@link CONTAINER_KEYS} that are present. @throws JobFileError */
export function containerSettings(
  { pull, mounts, network, podTemplate }: Fields,
  place: FilePlace,
): Partial<ExecTaskSpec> {
  return {
    ...(pull === undefined ? {} : { pull: wordOf(pull, ENUM_NAMES.PullPolicy, place.at('pull')) }),
    ...(mounts === undefined ? {} : { mounts: parseMounts(mounts, place.at('mounts')) }),
    ...(network === undefined ? {} : { network: wordOf(network, ENUM_NAMES.ContainerNetwork, place.at('network')) }),
    ...(podTemplate === undefined ? {} : { podTemplate: scalar(podTemplate, place.at('podTemplate')) }),
  };
}

function wordOf<Word extends string>(value: unknown, words: Readonly<Record<Word, string>>, place: FilePlace): Word {
  const word = scalar(value, place);
  if (Object.hasOwn(words, word)) return word as Word;
  throw malformed(place, `must be one of ${Object.keys(words).join(', ')}, not ${JSON.stringify(word)}`);
}

function parseMounts(mounts: unknown, place: FilePlace): Mount[] {
  if (!Array.isArray(mounts)) return [mountOf(mounts, place)];
  return mounts.map((mount, index) => mountOf(mount, place.at(index, '')));
}

function mountOf(mount: unknown, place: FilePlace): Mount {
  if (!isFields(mount)) return parsed(mount, place, parseMount);
  refuseUnknown(mount, ['source', 'target', 'readOnly'], place);
  const { source, target, readOnly } = mount;
  if (source === undefined || target === undefined) throw malformed(place, 'needs the keys source and target');
  return {
    source: scalar(source, place.at('source')),
    target: scalar(target, place.at('target')),
    ...(readOnly !== undefined && flag(readOnly, place.at('readOnly')) ? { readOnly: true } : {}),
  };
}

/** Applies the settings of a container that a job has beside `exec`. Throws if the job runs no command. */
export function withOwnContainer(job: JobSpec, fields: Fields, place: FilePlace): JobSpec {
  const keys = CONTAINER_KEYS.filter((name) => name in fields);
  const [key] = keys;
  if (key === undefined) return job;
  const { exec } = job;
  if (exec === undefined) {
    const advice = job.workflow === undefined ? ', which is only for commands and scripts' : ': write it in each step';
    throw malformed(place.at(key, ''), `has the key ${key}${advice}`);
  }
  const twice = keys.find((name) => name in exec);
  if (twice !== undefined) throw malformed(place.at(twice, ''), `has ${twice} both inside and beside exec: keep one`);
  return { ...job, exec: { ...exec, ...containerSettings(fields, place) } };
}
