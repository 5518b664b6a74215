import type { IncomingHttpHeaders } from 'node:http';
import { Readable } from 'node:stream';
import type { CancelTimer, Timers } from '@synod/base';
import { releaseOnAbort } from '../../kernel/memory/room.js';
import type { Lease, Patience } from '../../kernel/memory/room.js';
import { LARGE_REQUEST_BYTES } from '../../kernel/memory/working-memory.js';
import type { Release, WorkingMemory } from '../../kernel/memory/working-memory.js';
import { BODY_MAX_BYTES, JOBS_BODY_MAX_BYTES } from './route.js';

export interface AdmissionModules {
  readonly workingMemory: Pick<WorkingMemory, 'enter' | 'slowUploads'>;
  readonly timers: Timers;
}

/** How long a body may keep other requests waiting while it arrives. */
export const TURN_MS = 250;

/** Whether a request's body may be so large that it has to wait for working memory. */
export function needsAdmission(headers: IncomingHttpHeaders): boolean {
  const expectedBytes = expectedBytesOf(headers);
  return expectedBytes >= LARGE_REQUEST_BYTES && expectedBytes <= JOBS_BODY_MAX_BYTES;
}

function expectedBytesOf(headers: IncomingHttpHeaders): number {
  // A chunked body doesn't announce its size.
  return Number(headers['content-length'] ?? (headers['transfer-encoding'] ? BODY_MAX_BYTES : 0));
}

/**
 * Reads a body that may be large, and resolves with its bytes once there is working memory to decode them. The request
 * keeps its room until the signal of `patience` aborts.
 */
export async function admittedBody(
  modules: AdmissionModules,
  headers: IncomingHttpHeaders,
  body: Readable,
  patience: () => Patience,
): Promise<Readable> {
  if (!needsAdmission(headers)) return body;
  const upload = new Upload(modules, expectedBytesOf(headers), patience);
  const chunks: Buffer[] = [];
  try {
    for await (const chunk of body.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      await upload.received(chunk.length);
      // Fastify refuses such a body when it reads the chunks.
      if (upload.receivedBytes > JOBS_BODY_MAX_BYTES) return Readable.from(chunks);
    }
    await upload.completed();
    return Readable.from(chunks);
  } finally {
    upload.close();
    // Discard the rest of a refused body, so that its client gets to read the answer.
    body.resume();
  }
}

/**
 * The memory of a body that is arriving. A large body waits for its turn before most of it is read. If it doesn't
 * arrive within that turn, it steps aside: it counts among the slow uploads with what has arrived, and waits again when
 * it is complete, or when the slow uploads have no more room.
 */
class Upload {
  receivedBytes = 0;
  private isSlow = false;
  private turn: { readonly release: Release; readonly cancelTimer: CancelTimer } | undefined;
  private readonly slowBytes: Lease;

  constructor(
    private readonly modules: AdmissionModules,
    private expectedBytes: number,
    private readonly patience: () => Patience,
  ) {
    this.slowBytes = modules.workingMemory.slowUploads.lease(0);
  }

  /** Resolves when more may be read. */
  async received(bytes: number): Promise<void> {
    this.receivedBytes += bytes;
    if (this.receivedBytes > this.expectedBytes) {
      this.expectedBytes = JOBS_BODY_MAX_BYTES;
      this.stepAside();
    }
    if (this.turn !== undefined || this.receivedBytes < LARGE_REQUEST_BYTES) return;
    const { workingMemory, timers } = this.modules;
    if (this.isSlow && !workingMemory.slowUploads.isFull) return this.slowBytes.resize(this.receivedBytes);
    const release = await this.enter(this.expectedBytes);
    const cancelTimer = timers.every(TURN_MS, () => {
      if (!workingMemory.slowUploads.isFull) this.stepAside();
    });
    this.turn = { release, cancelTimer };
  }

  /** Resolves when the body may be decoded. */
  async completed(): Promise<void> {
    if (this.isSlow && this.turn === undefined) await this.enter(this.receivedBytes);
  }

  close(): void {
    this.turn?.cancelTimer();
    this.slowBytes.release();
  }

  private stepAside(): void {
    this.isSlow = true;
    this.slowBytes.resize(this.receivedBytes);
    this.turn?.cancelTimer();
    this.turn?.release();
    this.turn = undefined;
  }

  private async enter(bytes: number): Promise<Release> {
    const patience = this.patience();
    const release = await this.modules.workingMemory.enter(bytes, patience);
    releaseOnAbort(patience.signal, release);
    return release;
  }
}
