import { makeGenericClientConstructor } from '@grpc/grpc-js';
import type { ServiceClientConstructor } from '@grpc/grpc-js';
import protobuf from 'protobufjs/light.js';
import type { NamespaceBase, Service, Type } from 'protobufjs/light.js';
import { toPlainObject } from './plain-object.js';

/**
 * Returns the codecs of a package's messages and the clients of its services, by name. They behave like those of
 * proto-loader, which spends most of its loading time on descriptors that we don't use.
 */
export function definitionsIn(namespace: NamespaceBase): object {
  const definitions: Record<string, unknown> = {};
  for (const item of namespace.nestedArray) {
    if (item instanceof protobuf.Type) definitions[item.name] = codecOf(item);
    if (item instanceof protobuf.Service) definitions[item.name] = clientOf(item);
  }
  return definitions;
}

function codecOf(type: Type) {
  return {
    serialize: (message: object): Buffer => {
      if (Array.isArray(message)) throw new TypeError(`a ${type.name} must be an object, not an array`);
      return type.encode(type.fromObject(message)).finish() as Buffer;
    },
    deserialize: (bytes: Uint8Array): object => toPlainObject(type, type.decode(bytes)),
  };
}

function clientOf(service: Service): ServiceClientConstructor {
  const methods = service.methodsArray.map((method) => {
    const request = codecOf(method.resolvedRequestType as Type);
    const response = codecOf(method.resolvedResponseType as Type);
    const definition = {
      path: `/synod.v1.${service.name}/${method.name}`,
      originalName: protobuf.util.lcFirst(method.name),
      requestStream: method.requestStream === true,
      responseStream: method.responseStream === true,
      requestSerialize: request.serialize,
      requestDeserialize: request.deserialize,
      responseSerialize: response.serialize,
      responseDeserialize: response.deserialize,
    };
    return [method.name, definition] as const;
  });
  return makeGenericClientConstructor(Object.fromEntries(methods), service.name);
}
