import { LoopbackNetwork, ROOT } from '@synod/e2e';
import type { ClusterNetwork } from '@synod/e2e';
import type { Keep } from '../peers/resources.js';
import { HOST } from '../peers/servers.js';
import { installSynod } from '../python/environment.js';
import { PythonProcess } from '../python/python-process.js';

/** Returns the address at which others reach the server that listens on `address`. */
export type Route = (address: string) => Promise<string>;

export function openRoute(roundTripMs: number, keep: Keep): Route {
  if (roundTripMs === 0) return (address) => Promise.resolve(address);
  const relay = keep(new PythonProcess(installSynod(ROOT), ['delay_relay.py', String(roundTripMs / 2)], {}));
  return async (address) => `${HOST}:${await relay.ask(address.slice(HOST.length + 1))}`;
}

/** A network on which workers, clients and the other coordinators reach each coordinator by `route`. */
export async function routedNetwork(coordinators: number, route: Route): Promise<ClusterNetwork> {
  const loopback = await LoopbackNetwork.open(coordinators);
  const addresses = new Map<string, string>();
  for (const id of loopback.coordinatorIds) addresses.set(id, await route(loopback.memberAddress(id)));
  const addressOf = (id: string) => addresses.get(id) ?? '';
  return {
    coordinatorIds: loopback.coordinatorIds,
    place: (id) => ({ ...loopback.place(id), args: ['--advertise', addressOf(id)] }),
    memberAddress: addressOf,
    clientAddress: addressOf,
    agentPlace: () => loopback.agentPlace(),
    close: () => loopback.close(),
  };
}
