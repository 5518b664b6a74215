// proto-loader generates our types, so its codecs and services are the reference for ours.
import { fromJSON } from '@grpc/proto-loader';
import type { MessageTypeDefinition, ServiceDefinition } from '@grpc/proto-loader';
import protobuf from 'protobufjs/light.js';
import type { Field, Type } from 'protobufjs/light.js';
import { descriptor, loaderOptions } from './generated/descriptor.js';
import { loadWire, services } from './load.js';

type Codec = Pick<MessageTypeDefinition<object, object>, 'serialize' | 'deserialize'>;

const reference = fromJSON(descriptor, loaderOptions);
const root = protobuf.Root.fromJSON(descriptor);
const { messages } = loadWire();
const MESSAGE_TYPES = ['synod.v1', 'google.rpc']
  .flatMap((name) => root.define(name).nestedArray)
  .filter((item) => item instanceof protobuf.Type);

/** Sets every scalar field to a value that stands for `number`, in the message and in the messages directly inside it. */
function filled(type: Type, number: number, isNested = false): object {
  const valueOf = ({ resolvedType, bytes, type: scalar }: Field): unknown => {
    if (resolvedType instanceof protobuf.Type) return isNested ? {} : filled(resolvedType, number, true);
    if (bytes) return Buffer.alloc(number, 7);
    return scalar === 'string' ? 'é'.repeat(number) : number;
  };
  const fields = type.fieldsArray.map((field): [string, unknown] => {
    const value = valueOf(field);
    if (field.map) return [field.name, { key: value, ['__proto__']: value }];
    return [field.name, field.repeated ? [value, value] : value];
  });
  return Object.fromEntries(fields);
}

it.each<[string, (type: Type) => object]>([
  ['no fields', () => ({})],
  ['explicit defaults', (type) => filled(type, 0)],
  ['all fields', (type) => filled(type, 1)],
  ['unknown enum values', (type) => filled(type, 99)],
])('every message with %s is decoded as proto-loader decodes it, with its keys in the same order', (_kind, create) => {
  const textOf = (message: object) => JSON.stringify(message, (_key, value: unknown) => value ?? String(value));
  expect(MESSAGE_TYPES.length).toBeGreaterThan(100);
  for (const type of MESSAGE_TYPES) {
    const ours = messages[type.name as keyof typeof messages] as Codec;
    const theirs = reference[type.fullName.slice(1)] as Codec;
    const bytes = ours.serialize(create(type));
    expect(textOf(ours.deserialize(bytes))).toBe(textOf(theirs.deserialize(bytes)));
  }
});

it.each([31n, 32n, 53n, 62n])('64-bit numbers around 2 to the power of %s keep all their digits', (bits) => {
  for (const number of [2n ** bits - 1n, 2n ** bits, 2n ** bits + 1n]) {
    const job = { revision: String(number), submittedAtMs: String(-number) };
    expect(messages.Job.deserialize(messages.Job.serialize(job))).toMatchObject(job);
  }
});

it('the largest unsigned 64-bit number keeps all its digits', () => {
  const job = { revision: String(2n ** 64n - 1n) };
  expect(messages.Job.deserialize(messages.Job.serialize(job))).toMatchObject(job);
});

it('two decoded messages share no empty list or map', () => {
  const first = messages.JobSpec.deserialize(Buffer.alloc(0));
  const second = messages.JobSpec.deserialize(Buffer.alloc(0));
  expect(first.labels).not.toBe(second.labels);
  expect(first.constraints).not.toBe(second.constraints);
});

it('every service has the methods that proto-loader gives it', () => {
  const summarize = (service: unknown) =>
    Object.values(service as ServiceDefinition).map((it) => [
      it.path,
      it.originalName,
      it.requestStream,
      it.responseStream,
    ]);
  const ours = Object.entries(services).map(([name, { service }]) => [`synod.v1.${name}`, summarize(service)]);
  const theirs = Object.entries(reference)
    .filter(([, definition]) => !('format' in definition))
    .map(([name, service]) => [name, summarize(service)]);
  expect(Object.fromEntries(ours)).toEqual(Object.fromEntries(theirs));
});
