import { join } from 'node:path';

export type DevRole = 'registry' | 'coordinator' | 'worker-agent';

/** One process of a development cluster. */
export interface PlannedProcess {
  readonly role: DevRole;
  readonly id: string;
  /** Folder of its bundle beside this one's: `coordinator`. */
  readonly app: string;
  readonly args: readonly string[];
  /** host:port that it listens on; empty for workers, which listen on nothing. */
  readonly address: string;
  /** host:port of its HTTP server, if it has one. */
  readonly httpAddress?: string;
}

export interface DevOptions {
  readonly coordinators: number;
  readonly agents: number;
  /** Absolute. */
  readonly data: string;
  readonly basePort: number;
  readonly nodeStore: 'embedded' | 'consul' | 'zookeeper';
  readonly consul: string;
  readonly zookeeper: string;
  /** Options of the coordinators that `dev` hands on. */
  readonly coordinatorArgs: readonly string[];
  /** The same of the agents. */
  readonly agentArgs?: readonly string[];
  /** Attempts at the same time of each agent; undefined leaves it to the agent. */
  readonly capacity: number | undefined;
}

/** For an agent to end what runs: well within the time that `dev` gives the agent itself. */
const AGENT_STOP_TIMEOUT = '6s';
const HTTP_OFFSET = 100;
export const KEY_FILE = 'cluster.key';

const local = (port: number) => `127.0.0.1:${port}`;

/** The processes of a cluster: registry at the base port B, coordinator i at B+i, agents. */
export function planCluster(options: DevOptions): readonly PlannedProcess[] {
  const { basePort, data, nodeStore } = options;
  const members = numbered(options.coordinators, (i) => ({
    id: `c${i}`,
    address: local(basePort + i),
    httpAddress: local(basePort + HTTP_OFFSET + i),
  }));
  const coordinators = members.map(({ address }) => address).join(',');
  const initialMembers = members.map(({ id, address }) => `${id}=${address}`).join(',');
  const outside = nodeStore === 'embedded' ? [] : [`--${nodeStore}`, options[nodeStore]];
  // With the key they go on working when the cluster demands tokens. Until then processes without it are welcome too.
  const key = ['--cluster-key-file', join(data, KEY_FILE), '--allow-unidentified'];
  const store = ['--node-store', nodeStore, ...outside];
  const capacity = options.capacity === undefined ? [] : ['--capacity', String(options.capacity)];
  return [
    ...members.map(({ id, address, httpAddress }) => {
      const where = ['--id', id, '--listen', address, '--http-listen', httpAddress, '--data', join(data, id)];
      const args = [...where, '--initial-members', initialMembers, ...key, ...store, ...options.coordinatorArgs];
      return { role: 'coordinator' as const, id, app: 'coordinator', args, address, httpAddress };
    }),
    {
      role: 'registry',
      id: 'r1',
      app: 'registry',
      args: ['--id', 'r1', '--listen', local(basePort), '--coordinators', coordinators, ...key, ...store],
      address: local(basePort),
    },
    ...numbered(options.agents, (i) => {
      const id = `w${i}`;
      const find = ['--coordinators', coordinators, '--registry', local(basePort)];
      const args = ['--id', id, '--data', join(data, id), ...find, '--stop-timeout', AGENT_STOP_TIMEOUT, ...capacity];
      return {
        role: 'worker-agent' as const,
        id,
        app: 'worker-agent',
        args: [...args, ...key, ...outside, ...(options.agentArgs ?? [])],
        address: '',
      };
    }),
  ];
}

/** All ports that have to be free. */
export function portsOf(options: DevOptions): readonly number[] {
  const grpc = numbered(options.coordinators + 1, (i) => options.basePort + i - 1);
  const http = numbered(options.coordinators, (i) => options.basePort + HTTP_OFFSET + i);
  return [...grpc, ...http];
}

function numbered<Value>(count: number, create: (number: number) => Value): Value[] {
  return Array.from({ length: count }, (_, index) => create(index + 1));
}
