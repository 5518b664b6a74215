import { createHash } from 'node:crypto';
import type { ValueRef } from '@synod/jobs';
import { ValueTransferError } from '@synod/rpc';
import type { AttemptValues, ValueSource, ValueTransferCode } from '@synod/rpc';

export async function contentOf(source: ValueSource): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of source.open()) chunks.push(chunk);
  return Buffer.concat(chunks);
}

/** A value store in memory, as an agent sees it through the coordinators. */
export class FakeValues implements Pick<AttemptValues, 'uploadUntilStored' | 'download'> {
  readonly contents = new Map<string, Buffer>();
  /** If set, each upload reports a wait before it succeeds. */
  waitsBecause: string | undefined;
  downloadFailure: ValueTransferCode | undefined;

  put(content: string | Buffer): ValueRef {
    const sha256 = createHash('sha256').update(content).digest('hex');
    this.contents.set(sha256, Buffer.from(content));
    return { sha256, sizeBytes: Buffer.byteLength(content) };
  }

  readonly uploadUntilStored: AttemptValues['uploadUntilStored'] = async (_attempt, source, _signal, onWait) => {
    if (this.waitsBecause !== undefined) onWait(new ValueTransferError({ code: 'unavailable' }, this.waitsBecause));
    return this.put(await contentOf(source));
  };

  readonly download: AttemptValues['download'] = async (_attempt, { sha256 }, sink) => {
    await sink.start();
    await sink.write(Buffer.from('a part from a coordinator that then failed'));
    if (this.downloadFailure !== undefined) throw new ValueTransferError({ code: this.downloadFailure }, 'the cause');
    await sink.start();
    await sink.write(this.contents.get(sha256) ?? Buffer.alloc(0));
  };
}
