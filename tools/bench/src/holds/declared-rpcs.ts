import type { MethodDefinition, ServiceDefinition } from '@grpc/grpc-js';
import { services } from '@synod/wire';
import type { MessageCodecs, Services } from '@synod/wire';

export type RpcName = {
  [Message in keyof MessageCodecs]: Message extends `${infer Name}Response` ? Name : never;
}[keyof MessageCodecs];

export type RequestOf<Name extends RpcName> = Parameters<MessageCodecs[`${Name}Request`]['serialize']>[0];
export type ResponseOf<Name extends RpcName> = ReturnType<MessageCodecs[`${Name}Response`]['deserialize']>;

/** Every RPC that the proto files declare, by its name without the service. */
export function declaredRpcs(): [RpcName, MethodDefinition<object, object>][] {
  return Object.values<Services[keyof Services]>(services).flatMap(
    ({ service }) => Object.entries(service as ServiceDefinition) as [RpcName, MethodDefinition<object, object>][],
  );
}
