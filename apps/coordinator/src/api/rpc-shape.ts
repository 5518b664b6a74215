import { methodShape, services } from '@synod/wire';
import { canHold } from './large-messages/message-parts.js';
import type { RpcName } from './rpc.js';

/** What the protos declare about an RPC: the names of its service, its method and its two messages. */
export interface RpcShape {
  readonly service: string;
  readonly method: string;
  readonly request: string;
  readonly response: string;
}

export function shapeOfRpc(rpc: RpcName): RpcShape {
  const method = `${rpc.charAt(0).toUpperCase()}${rpc.slice(1)}`;
  const [service] = Object.entries(services).find(([, client]) => method in client.service) ?? [];
  if (service === undefined) throw new TypeError(`no service has the RPC ${rpc}`);
  return { service, method, ...methodShape(service, method) };
}

/** Whether a message can hold job specs. Such a message may be very large, because a spec may be a workflow. */
export function carriesJobSpecs(message: string): boolean {
  return canHold(message, 'JobSpec');
}
