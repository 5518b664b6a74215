import type { Bundle } from '@synod/client';
import { isFields, malformed, refuseUnknown, scalar } from './fields.js';
import type { Fields } from './fields.js';
import type { FilePlace } from './file-place.js';

/** Where a job file names local files, which have yet to be packed. */
export interface LocalSource {
  readonly place: FilePlace;
  /** A gzipped tar that holds the files. If undefined, the files are the bundle's `paths`. */
  readonly archive?: string;
}

const BUNDLE_KEYS: readonly string[] = ['archive', 'sha256', 'paths'];

const sources = new WeakMap<Bundle, LocalSource>();

/**
 * Parses `files`, a list of paths, which become one bundle. A mapping in the list is a bundle of its own: `{archive}`
 * names a local archive, and `{sha256}` one that the cluster has. Local files have no `sha256` until `packJobFile` has
 * read them. @throws JobFileError
 */
export function parseFiles(files: unknown, place: FilePlace): Bundle[] {
  const items: unknown[] = Array.isArray(files) ? files : [files];
  const bundles: Bundle[] = [];
  let paths: string[] | undefined;
  for (const [index, item] of items.entries()) {
    const at = place.at(index, '');
    if (isFields(item)) {
      bundles.push(parseBundle(item, at));
      paths = undefined;
      continue;
    }
    if (paths === undefined) {
      paths = [];
      bundles.push(localBundle({ sha256: '', paths }, { place }));
    }
    paths.push(scalar(item, at));
  }
  return bundles;
}

/** Returns where a bundle's files are named, or undefined if the job file gives the bundle's id. */
export function localSourceOf(bundle: Bundle): LocalSource | undefined {
  return sources.get(bundle);
}

function parseBundle(fields: Fields, place: FilePlace): Bundle {
  refuseUnknown(fields, BUNDLE_KEYS, place);
  const paths = [fields['paths'] ?? []].flat().map((path) => scalar(path, place.at('paths')));
  const sha256 = fields['sha256'] === undefined ? '' : scalar(fields['sha256'], place.at('sha256'));
  if (fields['archive'] !== undefined)
    return localBundle({ sha256, paths }, { place, archive: scalar(fields['archive'], place.at('archive')) });
  if (sha256 === '') throw malformed(place, 'needs a list of paths, or of mappings with the key archive or sha256');
  return { sha256, paths };
}

function localBundle(bundle: Bundle, source: LocalSource): Bundle {
  sources.set(bundle, source);
  return bundle;
}
