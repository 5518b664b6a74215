import { resolve } from 'node:path';

export interface DirectoryLocation {
  readonly kind: 'directory';
  /** The absolute path. */
  readonly name: string;
}

export interface S3Location {
  readonly kind: 's3';
  /** The URL, such as `s3://jobs/synod`. */
  readonly name: string;
  readonly bucket: string;
  /** What all keys start with. Empty, or ends with a slash. */
  readonly prefix: string;
}

export type StoreLocation = DirectoryLocation | S3Location;

const ANY_URL = /^[a-z][a-z0-9+.-]*:\//i;
const S3_URL = /^s3:\/\/([\w.-]+)((?:\/[\w=-][\w.=-]*)*)\/?$/;

/** Parses `s3://BUCKET/PREFIX` or a directory's path. Returns undefined for any other URL. */
export function parseLocation(text: string): StoreLocation | undefined {
  if (!ANY_URL.test(text)) return { kind: 'directory', name: resolve(text) };
  const [, bucket, path = ''] = S3_URL.exec(text) ?? [];
  if (bucket === undefined) return undefined;
  return { kind: 's3', name: `s3://${bucket}${path}`, bucket, prefix: path === '' ? '' : `${path.slice(1)}/` };
}
