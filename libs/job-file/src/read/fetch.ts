import type { JobSpec, RemoteFile } from '@synod/client';
import { flag, isFields, malformed, refuseUnknown, scalar } from './fields.js';
import type { Fields } from './fields.js';
import type { FilePlace } from './file-place.js';

const FETCH_KEYS: readonly string[] = ['url', 'sha256', 'to', 'executable'];

/** Parses `fetch`, which is a list of files or a single file. @throws JobFileError */
export function parseFetch(fetch: unknown, place: FilePlace): RemoteFile[] {
  if (!Array.isArray(fetch)) return [parseRemoteFile(fetch, place)];
  return fetch.map((file, index) => parseRemoteFile(file, place.at(index, '')));
}

function parseRemoteFile(file: unknown, place: FilePlace): RemoteFile {
  if (!isFields(file)) throw malformed(place, 'needs a list of mappings with the keys url, sha256 and to');
  refuseUnknown(file, FETCH_KEYS, place);
  const { url, sha256, to, executable } = file;
  if (url === undefined) throw malformed(place, 'needs the key url');
  if (sha256 === undefined) throw malformed(place, 'needs the key sha256: the hash that sha256sum prints for the file');
  return {
    url: scalar(url, place.at('url')),
    sha256: scalar(sha256, place.at('sha256')),
    ...(to === undefined ? {} : { to: scalar(to, place.at('to')) }),
    ...(executable === undefined ? {} : { executable: flag(executable, place.at('executable')) }),
  };
}

/** Applies the key `fetch` that a job has beside `exec`. Throws if the job runs no command. */
export function withOwnFetch(job: JobSpec, fields: Fields, place: FilePlace): JobSpec {
  if (fields['fetch'] === undefined) return job;
  if (job.exec === undefined) {
    const advice = job.workflow === undefined ? ', which is only for commands and scripts' : ': write it in each step';
    throw malformed(place.at('fetch', ''), `has the key fetch${advice}`);
  }
  const fetch = [...(job.exec.fetch ?? []), ...parseFetch(fields['fetch'], place.at('fetch'))];
  return { ...job, exec: { ...job.exec, fetch } };
}
