import type { AnyHandler, UnaryHandler } from '@synod/rpc';
import { runInSlices } from '../../kernel/slices.js';
import { decodeMessage } from '../large-messages/decode-message.js';
import { encodeMessage } from '../large-messages/encode-message.js';
import type { Values } from '../large-messages/message-parts.js';
import { carriesJobSpecs, shapeOfRpc } from '../rpc-shape.js';
import type { RpcName } from '../rpc.js';

/**
 * Wraps the handler of a unary RPC whose request or response can hold a job spec, and so a workflow with thousands of
 * steps. The wrapper decodes the request and encodes the response in slices, where grpc-js would do each in one piece.
 * Any other handler is returned unchanged.
 */
export function slicedHandler(rpc: RpcName, handler: AnyHandler): AnyHandler {
  if (handler.kind !== 'unary' || handler.takesBytes) return handler;
  const { request, response } = shapeOfRpc(rpc);
  if (!carriesJobSpecs(request) && !carriesJobSpecs(response)) return handler;
  const { handle } = handler as unknown as UnaryHandler<Values, Values>;
  const sliced: UnaryHandler<Uint8Array, Uint8Array> = {
    kind: 'unary',
    takesBytes: true,
    returnsBytes: true,
    handle: async (bytes, call) => {
      const answer = await handle(await runInSlices(decodeMessage(request, bytes)), call);
      return runInSlices(encodeMessage(response, answer));
    },
  };
  return sliced;
}
