import type { AnyHandler, CallContext, UnaryHandler } from '@synod/rpc';
import { runInSlices } from '../../kernel/slices.js';
import { decodeMessage } from '../large-messages/decode-message.js';
import { encodeMessage } from '../large-messages/encode-message.js';
import { nestedFieldsOf } from '../large-messages/message-parts.js';
import type { Values } from '../large-messages/message-parts.js';
import { carriesJobSpecs, shapeOfRpc } from '../rpc-shape.js';
import type { RpcName } from '../rpc.js';

/**
 * Wraps the handler of a unary RPC whose request or response can hold a job spec, and so a workflow with thousands of
 * steps. The wrapper decodes the request and encodes the response in slices, where grpc-js would do each in one piece.
 * A response with a list of messages, such as all queues, is encoded in slices too. Any other handler is returned unchanged.
 */
export function slicedHandler(rpc: RpcName, handler: AnyHandler): AnyHandler {
  if (handler.kind !== 'unary' || handler.takesBytes) return handler;
  const { request, response } = shapeOfRpc(rpc);
  const { handle } = handler as unknown as UnaryHandler<Values, Values>;
  const answer = async (values: Values, call: CallContext) =>
    runInSlices(encodeMessage(response, await handle(values, call)));
  if (!carriesJobSpecs(request) && !carriesJobSpecs(response)) {
    const hasList = nestedFieldsOf(response).some(({ repeated }) => repeated);
    const listing: UnaryHandler<Values, Uint8Array> = { kind: 'unary', returnsBytes: true, handle: answer };
    return hasList ? listing : handler;
  }
  const sliced: UnaryHandler<Uint8Array, Uint8Array> = {
    kind: 'unary',
    takesBytes: true,
    returnsBytes: true,
    handle: async (bytes, call) => answer(await runInSlices(decodeMessage(request, bytes)), call),
  };
  return sliced;
}
