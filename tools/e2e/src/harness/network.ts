import { freePorts } from './ports.js';

/** What to add to a coordinator's or agent's command line so that it runs in the test's network. */
export interface Place {
  /**
   * The words to put before a program's command line so that it runs on its simulated host. Empty if none are needed.
   */
  readonly wrapper: readonly string[];
  /** Extra flags for the program. */
  readonly args: readonly string[];
}

export interface CoordinatorPlace extends Place {
  readonly listen: string;
}

/** Where the processes of a cluster run, and how they reach each other. */
export interface ClusterNetwork {
  readonly coordinatorIds: readonly string[];
  place(coordinatorId: string): CoordinatorPlace;
  /** The address at which other coordinators and agents reach this coordinator. */
  memberAddress(coordinatorId: string): string;
  /** The address at which the test process reaches this coordinator. */
  clientAddress(coordinatorId: string): string;
  agentPlace(agentId: string): Place;
  close(): Promise<void>;
}

/** The host name that a `FaultyNetwork` uses for everything outside the cluster, such as the test's clients. */
export const CLIENTS = 'clients';

/** A network whose links can be broken, one direction at a time. Hosts are coordinators, agents and {@link CLIENTS}. */
export interface FaultyNetwork extends ClusterNetwork {
  readonly hosts: readonly string[];
  /** Silently blocks all traffic from `from` to `to`. Existing connections stay open. */
  cut(from: string, to: string): void;
  /** Removes all faults between two hosts, in both directions. */
  heal(a: string, b: string): void;
  healAll(): void;
}

/** Cuts the links between a host and each of `others`, in both directions. */
export function isolate(network: FaultyNetwork, host: string, others: readonly string[]): void {
  for (const other of others) {
    if (other === host) continue;
    network.cut(host, other);
    network.cut(other, host);
  }
}

export function coordinatorIdsOf(count: number): string[] {
  return Array.from({ length: count }, (_value, index) => `c${String(index + 1)}`);
}

/** A network without faults, where all processes listen on free loopback ports. */
export class LoopbackNetwork implements ClusterNetwork {
  /** `addresses` has the `host:port` of each coordinator, by its id. */
  constructor(private readonly addresses: ReadonlyMap<string, string>) {}

  static async open(coordinators: number): Promise<LoopbackNetwork> {
    const ports = await freePorts(coordinators);
    const ids = coordinatorIdsOf(coordinators);
    return new LoopbackNetwork(new Map(ids.map((id, index) => [id, `127.0.0.1:${String(ports[index])}`])));
  }

  get coordinatorIds(): readonly string[] {
    return [...this.addresses.keys()];
  }

  place(coordinatorId: string): CoordinatorPlace {
    return { listen: this.memberAddress(coordinatorId), wrapper: [], args: [] };
  }

  memberAddress(coordinatorId: string): string {
    return this.addresses.get(coordinatorId) ?? '';
  }

  clientAddress(coordinatorId: string): string {
    return this.memberAddress(coordinatorId);
  }

  agentPlace(): Place {
    return { wrapper: [], args: [] };
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}
