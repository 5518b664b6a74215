import { webcrypto } from 'node:crypto';
import type { Timers } from '@synod/base';
import { BundleError, verifyBundle } from '@synod/bundles';
import type { Manifest } from '@synod/bundles';
import type { Command, CommandReply, CommitBundle, JobsView } from '@synod/jobs';
import { ConcurrencyLimiter } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import { overloaded } from '../../kernel/commands/command-gateway.js';
import type { OnThreadPool } from '../../kernel/thread-pool.js';
import type { BundleSettings } from './bundle-options.js';
import { archiveRefused, budgetExceeded } from './upload-errors.js';

/** The bytes of an archive in one log command. Other commands wait for at most one such chunk of each upload. */
export const CHUNK_BYTES = 256 * 1024;
/** The most uploads that this coordinator verifies and writes to the log concurrently. */
const MAX_RUNNING = 4;
/** The most uploads that this coordinator holds in memory, including those that wait. More are refused as overload. */
const MAX_PENDING = 32;

export interface BundleUploadsModules {
  readonly view: Pick<JobsView, 'bundles'>;
  readonly propose: ProposeFor;
  readonly timers: Timers;
  readonly onThreadPool: OnThreadPool;
  readonly settings: BundleSettings;
}

export interface UploadedBundle {
  readonly sha256: string;
  readonly keptUntilMs: number;
}

interface VerifiedArchive {
  readonly bytes: Buffer;
  readonly archiveId: string;
  readonly manifest: Manifest;
}

/** Verifies uploaded archives, and writes them to the log in chunks (ADR 0027). */
export class BundleUploads {
  private readonly limiter = new ConcurrencyLimiter(MAX_RUNNING);
  private pending = 0;

  constructor(private readonly modules: BundleUploadsModules) {}

  /** Resolves once the bundle is stored, and the caller may name it. */
  async upload(bytes: Buffer, call: CallContext): Promise<UploadedBundle> {
    if (this.pending >= MAX_PENDING) throw overloaded();
    this.pending += 1;
    const { timers, onThreadPool } = this.modules;
    const leave = await this.limiter.enter({ timers, atMostMs: leaderWaitMs(call.remainingMs), signal: call.signal });
    try {
      if (leave === undefined) throw overloaded();
      return await this.store(await onThreadPool(() => verify(bytes)), call);
    } finally {
      this.pending -= 1;
      leave?.();
    }
  }

  private async store(archive: VerifiedArchive, call: CallContext): Promise<UploadedBundle> {
    const { view, settings } = this.modules;
    const { sha256 } = archive.manifest;
    if (!view.bundles.has(sha256)) await this.stage(archive, call);
    const { archiveId } = archive;
    const commit: CommitBundle = { type: 'commitBundle', archiveId, sha256, retentionMs: settings.bundleRetention };
    let reply = await this.propose(commit, call);
    // The bundle can expire between the look at this replica and the commit.
    if (reply.type === 'refused' && reply.refusal.code === 'bundleUploadLost') {
      await this.stage(archive, call);
      reply = await this.propose(commit, call);
    }
    return { sha256, keptUntilMs: expectReply(reply, 'bundleCommitted').keptUntilMs };
  }

  /** Writes the chunks one at a time, because concurrent commands would be merged into one large log entry. */
  private async stage({ bytes, archiveId, manifest }: VerifiedArchive, call: CallContext): Promise<void> {
    const { sha256 } = manifest;
    const upload = { archiveId, sha256, sizeBytes: bytes.length, budgetBytes: this.modules.settings.bundleBudget };
    let offset = 0;
    while (offset < bytes.length) {
      if (call.cancelled) throw overloaded();
      const data = bytes.toString('base64', offset, offset + CHUNK_BYTES);
      const reply = await this.propose({ type: 'stageBundle', offset, data, ...upload }, call);
      if (reply.type === 'refused' && reply.refusal.code === 'bundleBudgetExceeded') {
        throw budgetExceeded(reply.refusal, manifest);
      }
      offset = expectReply(reply, 'bundleStaged').receivedBytes;
    }
  }

  private propose(command: Command, call: CallContext): Promise<CommandReply> {
    return this.modules.propose(command, { sheddable: true, timeoutMs: leaderWaitMs(call.remainingMs) }, call);
  }
}

async function verify(bytes: Buffer): Promise<VerifiedArchive> {
  try {
    const manifest = await verifyBundle(bytes);
    // Unlike `createHash`, this hashes outside the event loop.
    const archiveId = Buffer.from(await webcrypto.subtle.digest('SHA-256', bytes)).toString('hex');
    return { bytes, archiveId, manifest };
  } catch (error) {
    throw error instanceof BundleError ? archiveRefused(error) : error;
  }
}
