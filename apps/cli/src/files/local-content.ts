import type { Inspection, Manifest } from '@synod/bundles';
import type { Bundle } from '@synod/client';
import type { Place } from '@synod/job-file';

/** The content of a bundle that was read on this machine. */
export interface LocalContent extends Manifest {
  readonly archive: Uint8Array;
  readonly inspection: Inspection;
}

/** A local content, and where the user named it. */
export interface NamedContent extends LocalContent {
  readonly origin: Place;
}

const contents = new WeakMap<Bundle, NamedContent>();

/** Returns a bundle for a job, whose content {@link localContentOf} finds again. */
export function localBundle(content: LocalContent, paths: readonly string[], origin: Place): Bundle {
  const bundle = { sha256: content.sha256, paths };
  contents.set(bundle, { ...content, origin });
  return bundle;
}

/** Returns the content of a bundle that was read on this machine, or undefined for any other bundle. */
export function localContentOf(bundle: Bundle): NamedContent | undefined {
  return contents.get(bundle);
}
