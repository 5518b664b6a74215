import { assert } from '@synod/base';
import type { Handlers } from '@synod/rpc';
import type { services } from '@synod/wire';
import type { Permission } from './access/permissions.js';
import type { MessageSchemas } from './http/message-schemas.js';
import type { Route, RouteInput } from './http/route.js';
import type { UnaryRoute } from './http/unary-route.js';

type Service = (typeof services)[keyof typeof services];

type Intersection<Union> = (Union extends unknown ? (value: Union) => void : never) extends (value: infer All) => void
  ? All
  : never;

type HandlersOf<Each> = Each extends Service ? Handlers<Each> : never;

/** The handler of each RPC in the protos, by its camelCase name. Names are unique across services. */
export type RpcHandlers = Intersection<HandlersOf<Service>>;

export type RpcName = keyof RpcHandlers;

/** Helpers for an RPC that builds a custom HTTP route. */
export interface RouteTools {
  readonly schemas: MessageSchemas;
  /** Builds the standard HTTP route for this RPC, which a custom route can then adjust. */
  readonly unaryRoute: (spec: UnaryRoute) => Route;
  /** Calls the handler of a unary RPC. */
  readonly call: (rpc: RpcName, request: object, input: RouteInput) => Promise<object>;
  /** Converts an error to the JSON that a client receives when its stream fails halfway. */
  readonly problem: (error: unknown) => unknown;
}

/** Everything about one RPC: who may call it, where HTTP serves it, and what it does. */
export interface Rpc<Handler> {
  readonly permission: Permission;
  /** The RPC's HTTP route, or a function that builds its routes. If absent, the RPC is served over gRPC only. */
  readonly http?: UnaryRoute | ((tools: RouteTools) => Route | readonly Route[]);
  readonly handler: Handler;
}

/** An entry for every RPC in the protos. */
export type Rpcs = { readonly [Name in RpcName]: Rpc<RpcHandlers[Name]> };

/** Returns its argument unchanged. It exists so that TypeScript infers each handler's request and response types. */
export function defineRpcs<Name extends RpcName>(rpcs: Pick<Rpcs, Name>): Pick<Rpcs, Name> {
  return rpcs;
}

type DeclaredBy<Feature> = Feature extends { readonly rpcs: infer Table } ? keyof Table & RpcName : never;

/** Merges the RPCs of several features. The result has the type `Rpcs` only if no RPC is missing. */
export function mergeRpcs<Features extends readonly { readonly rpcs: Partial<Rpcs> }[]>(
  features: Features,
): Pick<Rpcs, DeclaredBy<Features[number]>> {
  const entries = features.flatMap(({ rpcs }) => Object.entries(rpcs));
  assert(new Set(entries.map(([name]) => name)).size === entries.length, 'each RPC is declared once');
  return Object.fromEntries(entries) as Rpcs;
}
