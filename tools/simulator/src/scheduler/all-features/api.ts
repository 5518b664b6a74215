import { services } from '@synod/wire';
import type { MethodCodec } from '../cluster/calls.js';

// The API of a coordinator with all features, as both of its ends in the simulation see it.

type Intersection<Union> = (Union extends unknown ? (value: Union) => void : never) extends (value: infer All) => void
  ? All
  : never;

type AllServices = Intersection<(typeof services)[keyof typeof services]['service']>;
/** The RPCs by name, without the index signature that each service's type has. */
type Definitions = { [Name in keyof AllServices as string extends Name ? never : Name]: AllServices[Name] };

/** The name of an RPC, as the protos spell it. */
export type Method = keyof Definitions;
export type RequestOf<Name extends Method> = Parameters<Definitions[Name]['requestSerialize']>[0];
export type ResponseOf<Name extends Method> = ReturnType<Definitions[Name]['responseDeserialize']>;

export type AnyCodec = MethodCodec<unknown, unknown, unknown, unknown>;

const CODECS = new Map(
  Object.values(services).flatMap(({ service }) => Object.entries(service) as [string, AnyCodec][]),
);

export const METHOD_NAMES = [...CODECS.keys()] as Method[];

export function codecOf(method: Method): AnyCodec {
  return CODECS.get(method) as AnyCodec;
}

/** What a simulated call has in place of a path and headers. */
export interface CallHead {
  readonly method: Method | 'webhook';
  readonly token?: string | undefined;
  readonly headers?: Readonly<Record<string, string>>;
  /** The time that the handler is told it has left. */
  readonly timeoutMs?: number | undefined;
  /** The caller's address. */
  readonly peer?: string;
}

const HEAD_PREFIX = 'api ';

export function encodeHead(head: CallHead): string {
  return HEAD_PREFIX + JSON.stringify(head);
}

/** Returns undefined for the calls that agents and coordinators make. */
export function decodeHead(text: string): CallHead | undefined {
  return text.startsWith(HEAD_PREFIX) ? (JSON.parse(text.slice(HEAD_PREFIX.length)) as CallHead) : undefined;
}

/** A request to a schedule's webhook. */
export interface WebhookPost {
  readonly scheduleId: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

const toJson = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value));
const fromJson = (bytes: Buffer): unknown => JSON.parse(bytes.toString());

export const WEBHOOK_CODEC: AnyCodec = {
  requestSerialize: toJson,
  requestDeserialize: fromJson,
  responseSerialize: toJson,
  responseDeserialize: fromJson,
};
