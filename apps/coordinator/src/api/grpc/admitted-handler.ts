import type { AnyHandler, UnaryHandler } from '@synod/rpc';
import { LARGE_REQUEST_BYTES } from '../../kernel/memory/working-memory.js';
import type { WorkingMemory } from '../../kernel/memory/working-memory.js';
import { patienceOf } from '../rpc-context.js';
import { carriesJobSpecs, shapeOfRpc } from '../rpc-shape.js';
import type { RpcName } from '../rpc.js';

/**
 * Makes a large request with job specs wait for working memory before it is decoded. The handler of any other RPC is
 * returned unchanged.
 */
export function admittedHandler(
  rpc: RpcName,
  handler: AnyHandler,
  memory: Pick<WorkingMemory, 'enterOrRefuse'>,
): AnyHandler {
  if (handler.kind !== 'unary' || !handler.takesBytes || !carriesJobSpecs(shapeOfRpc(rpc).request)) return handler;
  const { handle } = handler as UnaryHandler<Uint8Array, unknown>;
  const handleLarge: typeof handle = async (bytes, call) => {
    const release = await memory.enterOrRefuse(bytes.length, patienceOf(call));
    try {
      return await handle(bytes, call);
    } finally {
      release();
    }
  };
  const admitted: UnaryHandler<Uint8Array, unknown> = {
    ...handler,
    handle: (bytes, call) => (bytes.length < LARGE_REQUEST_BYTES ? handle(bytes, call) : handleLarge(bytes, call)),
  };
  return admitted;
}
