import { current } from '../api/coordinators.js';
import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { ValueRef } from '../api/types.js';
import { size } from '../text/format.js';

interface Props {
  /** The job that names the value. */
  readonly jobId: string;
  readonly value: ValueRef;
  readonly fileName: string;
}

/**
 * Shows the size of a value in the value store, and a link to it. The browser follows the link with the session's
 * cookie and streams the value to disk, so the page never holds it.
 */
export function StoredValue({ jobId, value: { sha256, sizeBytes, expired }, fileName }: Props) {
  if (expired) return <span class="muted">{size(sizeBytes)}, expired</span>;
  const href = current.value + withBase(path`/v1/jobs/${jobId}/values/${sha256}`);
  return (
    <span>
      {size(sizeBytes)} ·{' '}
      <a href={href} download={fileName} target="_blank" rel="noreferrer" aria-label={`Download ${fileName}`}>
        Download
      </a>
    </span>
  );
}
