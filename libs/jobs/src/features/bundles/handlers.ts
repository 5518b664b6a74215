import type { CommandEnvelope } from '../../model/commands/commands.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { bundleGrowth } from '../backlog/limits.js';
import { refuseDefinition } from '../backlog/memory-limits.js';
import {
  chargedBytes,
  chunkBytes,
  MAX_UPLOADERS,
  notSpare,
  UPLOAD_LIFETIME_MS,
} from '../../model/records/values/bundle.js';
import type { ArchiveRecord, CommitBundle, StageBundle } from '../../model/records/values/bundle.js';
import { trimSpareBundles } from './spare-bundles.js';

const UPLOAD_LOST: StoredReply = { type: 'refused', refusal: { code: 'bundleUploadLost' } };

/**
 * Appends a chunk to an upload. The reply says at which offset to continue, so a repeated upload of the same archive
 * resumes the earlier one, and takes no second share of the budget.
 */
export function stageBundle(state: JobsState, command: StageBundle, envelope: CommandEnvelope): StoredReply {
  const { bundles } = state;
  const { archiveId, offset, data, sha256, sizeBytes, budgetBytes } = command;
  if (bundles.bundle(sha256) !== undefined) return { type: 'bundleStaged', receivedBytes: sizeBytes };
  const known = bundles.archive(archiveId);
  const upload = known ?? newUpload(command);
  if (offset > upload.receivedBytes) return UPLOAD_LOST;
  const usedBytes = bundles.usedBytes - bundles.spareBytes;
  if (known === undefined && usedBytes + chargedBytes(sizeBytes) > budgetBytes) {
    return { type: 'refused', refusal: { code: 'bundleBudgetExceeded', sizeBytes, usedBytes, budgetBytes } };
  }
  const refused = refuseDefinition(state, bundleGrowth(state, command));
  if (refused !== undefined) return refused;
  if (known === undefined) trimSpareBundles(state, budgetBytes - usedBytes - chargedBytes(sizeBytes));
  let { receivedBytes } = upload;
  if (offset === receivedBytes) {
    bundles.append({ archiveId, offset, data });
    receivedBytes += chunkBytes(command);
  }
  bundles.set({ ...upload, receivedBytes, usedAtMs: timeOf(state, envelope) });
  return { type: 'bundleStaged', receivedBytes };
}

/** Makes a bundle available to the caller. If the cluster already has the content, it keeps its own archive. */
export function commitBundle(state: JobsState, command: CommitBundle, envelope: CommandEnvelope): StoredReply {
  const { bundles } = state;
  const { archiveId, sha256, retentionMs } = command;
  const upload = bundles.archive(archiveId);
  const archive = bundles.bundle(sha256) ?? upload;
  if (archive?.sha256 !== sha256 || archive.receivedBytes !== archive.sizeBytes) return UPLOAD_LOST;
  if (upload?.committed === false && upload !== archive) bundles.delete(upload);
  const uploader = envelope.caller?.tokenId ?? '';
  const uploaders = [...archive.uploaders.filter((id) => id !== uploader), uploader].slice(-MAX_UPLOADERS);
  const usedAtMs = timeOf(state, envelope);
  bundles.set({ ...notSpare(archive), committed: true, usedAtMs, retentionMs, uploaders });
  return { type: 'bundleCommitted', keptUntilMs: usedAtMs + retentionMs };
}

function newUpload({ archiveId, sha256, sizeBytes }: StageBundle): ArchiveRecord {
  return {
    archiveId,
    sha256,
    sizeBytes,
    receivedBytes: 0,
    committed: false,
    usedAtMs: 0,
    retentionMs: UPLOAD_LIFETIME_MS,
    uploaders: [],
  };
}

/**
 * The state machine's time stands still after a restore from a backup. A bundle that is uploaded then takes its time
 * from the command, so that it doesn't expire as soon as the cluster is released.
 */
function timeOf({ timeMs }: JobsState, { stampMs }: CommandEnvelope): number {
  return Math.max(timeMs, stampMs);
}
