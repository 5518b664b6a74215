import type { SynodClient, ValueOwner, ValueRef } from '@synod/client';

/** Downloads a stored payload or result. Nothing is returned before the hash has been checked. */
export async function readValue(client: SynodClient, owner: ValueOwner, ref: ValueRef): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of client.downloadValue(owner, ref)) chunks.push(chunk);
  return Buffer.concat(chunks);
}
