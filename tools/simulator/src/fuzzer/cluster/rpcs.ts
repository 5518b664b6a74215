import { RequestRefusedError } from '@synod/contracts';
import {
  definitionRpcs,
  findingChildren,
  jobRpcs,
  limitKeyRpcs,
  limitRpcs,
  notificationRpcs,
  queueKeyRpcs,
  queueRpcs,
  scheduleRpcs,
  Submissions,
  WRITE_KINDS,
  writesFeature,
} from '@synod/coordinator';
import type { Command, CommandReply, JobId, JobsView, WriteTry } from '@synod/jobs';
import { CallContext, knownFieldsMetadata, unimplemented } from '@synod/rpc';
import { loadWire, WRITE_ID_HEADER, WRITE_STAMP_HEADER, WRITE_TRY_HEADER } from '@synod/wire';
import type { MessageCodecs } from '@synod/wire';
import type { History } from './history.js';

export interface RpcHost {
  readonly view: JobsView;
  readonly history: History;
  readonly propose: (command: Command, options: { readonly write?: WriteTry | undefined }) => Promise<CommandReply>;
  readonly wallMs: () => number;
}

export type Rpcs = ReturnType<typeof jobRpcs> &
  ReturnType<typeof scheduleRpcs> &
  ReturnType<typeof queueRpcs> &
  ReturnType<typeof queueKeyRpcs> &
  ReturnType<typeof limitRpcs> &
  ReturnType<typeof limitKeyRpcs> &
  ReturnType<typeof definitionRpcs> &
  ReturnType<typeof notificationRpcs>;
export type RpcName = keyof Rpcs;

/** What a caller sends in the headers of a write. */
export interface Identity {
  readonly id: string;
  readonly stamp: number;
  readonly tryNumber?: number | undefined;
}

/** Submissions of three jobs are staged. */
const SUBMISSION_SIZES = { maxUnstagedJobs: 2, sliceJobs: 2 };

/** Creates the coordinator's own RPC handlers, with just the modules that requests for a change need. */
export function createRpcs({ view, history, propose, wallMs }: RpcHost): Rpcs {
  const findRecord = (jobId: JobId) => Promise.resolve(view.job(jobId) ?? history.find(jobId));
  const modules = {
    view,
    propose,
    wallMs,
    history,
    ownHistory: history,
    findJob: findingChildren({ view, history, findJob: findRecord } as never),
    reads: { pass: () => Promise.resolve() },
    clock: { monotonicMs: () => 0 },
    stampClock: { wallMs },
    timers: { after: withoutDelay, every: withoutDelay },
    pacing: { begin: () => ({ rest: () => Promise.resolve() }) },
    timeSlices: { run: (step: () => unknown) => Promise.resolve().then(step) },
    memoryCheck: { check: () => Promise.resolve(undefined) },
    workingMemory: { beginRead: () => ({ count: () => Promise.resolve() }) },
    // A caller doesn't wait for work that is done in slices, so that later steps meet that work half done.
    jobChanges: { next: giveUp, ended: giveUp },
    lastLossMs: () => undefined,
    notificationWarnings: () => [],
  };
  // The modules that are missing serve only reads and streams. A handler that needs one fails with a TypeError.
  const all = { ...modules, submissions: new Submissions(modules, SUBMISSION_SIZES) } as never;
  return {
    ...jobRpcs(all),
    ...scheduleRpcs(all),
    ...queueRpcs(all),
    ...queueKeyRpcs(all),
    ...limitRpcs(all),
    ...limitKeyRpcs(all),
    ...definitionRpcs(all),
    ...notificationRpcs(all),
  };
}

/** Like `createRpcs`, for calls with an identity. `principal` returns the caller whom the log will name. */
export function createWriteRpcs(host: RpcHost, principal: () => string): Rpcs {
  const view = {
    get featureLevel() {
      return host.view.featureLevel;
    },
    get appliedSlot() {
      return host.view.appliedSlot;
    },
    // The handlers know no caller here, because there is no access check.
    writeEffect: (_principal: string, idHash: string) => host.view.writeEffect(principal(), idHash),
  };
  const kernel = { view, reads: { pass: () => Promise.resolve() }, identity: { nodeId: 'c1' }, incarnation: 1 };
  const { propose, withIdentities } = writesFeature(kernel as never, host).exports;
  const leftOut = Object.fromEntries(Object.keys(WRITE_KINDS).map((name) => [name, { handler: unimplemented }]));
  return withIdentities({
    ...leftOut,
    ...createRpcs({ ...host, propose: propose as RpcHost['propose'] }),
  } as never);
}

function giveUp(): Promise<never> {
  return Promise.reject(new RequestRefusedError({ code: 'outcomeUnknown' }));
}

function withoutDelay(_delayMs: number, callback: () => void): () => void {
  const immediate = setImmediate(callback);
  return () => clearImmediate(immediate);
}

export function requestMessageOf(name: RpcName): string {
  return `${name.charAt(0).toUpperCase()}${name.slice(1)}Request`;
}

/** Calls a unary handler with a request that has been through its protobuf encoding. */
export async function callRpc(rpcs: Rpcs, name: RpcName, request: object, identity?: Identity): Promise<unknown> {
  const { handler } = rpcs[name];
  if (handler.kind !== 'unary') throw new TypeError(`${name} is not a unary RPC`);
  const codec = codecOf(requestMessageOf(name));
  const bytes = codec.serialize(request);
  return handler.handle((handler.takesBytes ? bytes : codec.deserialize(bytes)) as never, newCall(identity));
}

/** Returns a message as a coordinator receives it, with the defaults of all fields that are left out. */
export function received<Name extends keyof MessageCodecs>(
  name: Name,
  message: object,
): ReturnType<MessageCodecs[Name]['deserialize']> {
  const codec = codecOf(name);
  return codec.deserialize(codec.serialize(message)) as never;
}

function codecOf(message: string) {
  return loadWire().messages[message as keyof MessageCodecs] as {
    serialize(message: object): Buffer;
    deserialize(bytes: Buffer): object;
  };
}

function newCall(identity: Identity | undefined): CallContext {
  const metadata = knownFieldsMetadata('ScheduleSpec', 'QueueSettings').clone();
  if (identity !== undefined) {
    metadata.set(WRITE_ID_HEADER, identity.id);
    metadata.set(WRITE_STAMP_HEADER, String(identity.stamp));
    if (identity.tryNumber !== undefined) metadata.set(WRITE_TRY_HEADER, String(identity.tryNumber));
  }
  const call = {
    cancelled: false,
    metadata,
    identity: undefined,
    getPeer: () => 'fuzzer',
    getDeadline: () => Infinity,
    once: () => undefined,
  };
  return new CallContext(call, () => undefined);
}
