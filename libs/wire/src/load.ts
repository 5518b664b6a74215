import { loadPackageDefinition } from '@grpc/grpc-js';
import { fromJSON } from '@grpc/proto-loader';
import type { Deserialize, PackageDefinition, Serialize } from '@grpc/proto-loader';
import { descriptorSubset } from './descriptor-subset.js';
import { descriptor, loaderOptions } from './generated/descriptor.js';
import type { ProtoGrpcType as AccessTypes } from './generated/access_service.js';
import type { ProtoGrpcType as AgentTypes } from './generated/agent_service.js';
import type { ProtoGrpcType as BundleTypes } from './generated/bundle_service.js';
import type { ProtoGrpcType as ClusterTypes } from './generated/cluster_service.js';
import type { ProtoGrpcType as DefinitionTypes } from './generated/definition_service.js';
import type { ProtoGrpcType as ErrorDetailTypes } from './generated/error_details.js';
import type { ProtoGrpcType as JobTypes } from './generated/job_service.js';
import type { ProtoGrpcType as LimitTypes } from './generated/limit_service.js';
import type { ProtoGrpcType as NotificationTypes } from './generated/notification_service.js';
import type { ProtoGrpcType as PlacementTypes } from './generated/placement_service.js';
import type { ProtoGrpcType as PaxosTypes } from './generated/paxos_service.js';
import type { ProtoGrpcType as QueueTypes } from './generated/queue_service.js';
import type { ProtoGrpcType as RegistryTypes } from './generated/registry_service.js';
import type { ProtoGrpcType as ScheduleTypes } from './generated/schedule_service.js';
import type { ProtoGrpcType as SecretTypes } from './generated/secret_service.js';
import type { ProtoGrpcType as SsoTypes } from './generated/sso_service.js';
import type { ProtoGrpcType as StatusTypes } from './generated/status.js';
import type { ProtoGrpcType as ValueTypes } from './generated/value_service.js';
import type { ProtoGrpcType as WorkerTypes } from './generated/worker_service.js';
import { serviceNames } from './schema.js';

type SynodTypes = JobTypes['synod']['v1'] &
  AccessTypes['synod']['v1'] &
  AgentTypes['synod']['v1'] &
  BundleTypes['synod']['v1'] &
  ValueTypes['synod']['v1'] &
  DefinitionTypes['synod']['v1'] &
  LimitTypes['synod']['v1'] &
  NotificationTypes['synod']['v1'] &
  PaxosTypes['synod']['v1'] &
  PlacementTypes['synod']['v1'] &
  QueueTypes['synod']['v1'] &
  RegistryTypes['synod']['v1'] &
  ScheduleTypes['synod']['v1'] &
  SecretTypes['synod']['v1'] &
  SsoTypes['synod']['v1'] &
  WorkerTypes['synod']['v1'] &
  ClusterTypes['synod']['v1'];
type RpcTypes = StatusTypes['google']['rpc'] & ErrorDetailTypes['google']['rpc'];

interface Codec<Input, Output> {
  readonly serialize: Serialize<Input>;
  readonly deserialize: Deserialize<Output>;
}

/** Picks the messages from the generated types, leaving out services and enums. */
type MessagesOf<Types> = {
  readonly [
    Name in keyof Types as Types[Name] extends { format: 'Protocol Buffer 3 DescriptorProto' } ? Name : never
  ]: Types[Name] extends Codec<infer Input, infer Output> ? Codec<Input, Output> : never;
};

type ServicesOf<Types> = {
  readonly [Name in keyof Types as Types[Name] extends { service: unknown } ? Name : never]: Types[Name];
};

/** Constructors of the grpc-js clients, each with its `.service` definition. */
export type Services = ServicesOf<SynodTypes>;

/** Codecs that serialize individual messages outside of a gRPC call. */
export type MessageCodecs = MessagesOf<SynodTypes> & MessagesOf<RpcTypes>;

export interface Wire {
  readonly services: Services;
  readonly messages: MessageCodecs;
  readonly definition: PackageDefinition;
}

let whole: Wire | undefined;
let statusSubset: Wire | undefined;
const loadedServices: Partial<Services> = {};

/**
 * Loads all gRPC services and messages from the generated descriptor, and caches them. No .proto file is read at run
 * time. Loading takes about 100 ms. A program that uses most services should call this first. Otherwise each service is
 * loaded separately, and rebuilds the messages that it shares with others.
 */
export function loadWire(): Wire {
  whole ??= build(descriptor);
  return whole;
}

/** Returns the codecs for google.rpc.Status and its details, without loading the rest of the package. */
export function statusMessages(): MessagesOf<RpcTypes> {
  return (whole ?? (statusSubset ??= build(descriptorSubset()))).messages;
}

function loadService<Name extends keyof Services>(name: Name): Services[Name] {
  return (loadedServices[name] ??= (whole ?? build(descriptorSubset(name))).services[name]);
}

function build(schema: typeof descriptor): Wire {
  const definition = fromJSON(schema, loaderOptions);
  const root = loadPackageDefinition(definition) as unknown as {
    readonly synod?: { readonly v1: SynodTypes };
    readonly google: { readonly rpc: RpcTypes };
  };
  const own = root.synod?.v1 as SynodTypes;
  return { services: own, messages: { ...root.google.rpc, ...own }, definition };
}

/** The gRPC services, such as `services.JobService`. Each service is loaded on first access. */
export const services: Services = lazyServices();

function lazyServices(): Services {
  const getters = serviceNames().map(
    (name) => [name, { enumerable: true, get: () => loadService(name as keyof Services) }] as const,
  );
  return Object.defineProperties({} as Services, Object.fromEntries(getters));
}
