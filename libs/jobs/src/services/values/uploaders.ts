import type { JobsState } from '../../model/jobs-state.js';
import type { ValueRef } from '../../model/records/values/value-ref.js';
import { MAX_VALUE_UPLOADERS } from '../../model/records/values/value-store.js';
import type { Uploader } from '../../model/records/values/value-store.js';

/** Whether the value is stored with this size. */
export function isStored({ values }: JobsState, { sha256, sizeBytes }: ValueRef): boolean {
  return values.find(sha256)?.sizeBytes === sizeBytes;
}

/** Whether the value is stored with this size, and the uploader has sent its content. */
export function isUploadedBy({ values }: JobsState, { sha256, sizeBytes }: ValueRef, uploader: Uploader): boolean {
  const object = values.find(sha256);
  return object?.sizeBytes === sizeBytes && object.uploaders.split('\n').includes(uploaderKey(uploader));
}

/** Returns the list of a value's uploaders, with `uploader` as the latest. */
export function withUploader(uploaders: string | undefined, uploader: Uploader): string {
  const key = uploaderKey(uploader);
  const others = uploaders?.split('\n').filter((other) => other !== key) ?? [];
  return [...others, key].slice(-MAX_VALUE_UPLOADERS).join('\n');
}

function uploaderKey(uploader: Uploader): string {
  return 'queue' in uploader ? `queue:${uploader.queue}` : `token:${uploader.tokenId ?? ''}`;
}
