import type { AnyHandler, UnaryHandler } from '@synod/rpc';
import { decodingRoom } from '../large-messages/decoding-room.js';
import { decodedBytesOf } from './request-check.js';

/** Makes a unary handler that decodes its own request wait for the room to do so. Any other is returned unchanged. */
export function handlerWithRoom(handler: AnyHandler): AnyHandler {
  if (handler.kind !== 'unary' || !handler.takesBytes) return handler;
  const { handle } = handler as UnaryHandler<Uint8Array, unknown>;
  const withRoom: UnaryHandler<Uint8Array, unknown> = {
    ...handler,
    handle: (bytes, call) => decodingRoom.run(decodedBytesOf(bytes), call, () => handle(bytes, call)),
  };
  return withRoom;
}
