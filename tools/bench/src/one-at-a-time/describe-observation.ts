import { basename } from 'node:path';
import type { MethodDefinition, ServiceDefinition } from '@grpc/grpc-js';
import { services } from '@synod/wire';
import type { Observation } from './timeline-probe.js';

/** A gRPC message starts with a byte for its compression, and four bytes for its length. */
const PREFIX_BYTES = 5;

const METHODS = new Map(
  Object.values(services)
    .flatMap(({ service }) => Object.values(service as ServiceDefinition))
    .map((method) => [method.path, method as MethodDefinition<object, object>]),
);

/** Says what a process did, such as "sends Exchange: accept". A chunk with several messages gives several texts. */
export function describeObservation(observation: Observation): string[] {
  if ('store' in observation) return [`${observation.kind} of ${observation.store}`];
  const { kind, path, isRequest, bytes } = observation;
  const method = METHODS.get(path);
  const decode = isRequest ? method?.requestDeserialize : method?.responseDeserialize;
  return messagesIn(Buffer.from(bytes, 'base64')).flatMap((message) => {
    const contents = decode === undefined ? [] : contentsOf(decode(message));
    const name = `${kind} ${basename(path)}`;
    return contents.length === 0 ? [name] : contents.map((content) => `${name}: ${content}`);
  });
}

/** The complete messages in a chunk of a stream. Those of a lone job are too small to be split across chunks. */
function messagesIn(chunk: Buffer): Buffer[] {
  if (chunk.length < PREFIX_BYTES) return [];
  const end = PREFIX_BYTES + chunk.readUInt32BE(1);
  return end > chunk.length ? [] : [chunk.subarray(PREFIX_BYTES, end), ...messagesIn(chunk.subarray(end))];
}

/** The names of the fields that hold other messages, which tell a message's purpose. Paxos messages are unwrapped. */
function contentsOf(message: object): string[] {
  return Object.entries(message).flatMap(([name, value]: [string, unknown]) => {
    if (name === 'messages' && Array.isArray(value)) return (value as object[]).flatMap(contentsOf);
    const first: unknown = Array.isArray(value) ? value[0] : value;
    const isMessage = typeof first === 'object' && first !== null && !ArrayBuffer.isView(first);
    return isMessage && name !== 'header' ? [name] : [];
  });
}
