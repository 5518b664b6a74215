import { join } from 'node:path';
import type { AccessMode } from '@synod/client';
import { SECRETS_KEY_FILE } from '../setup/secrets-key.js';

export type DevRole = 'registry' | 'coordinator' | 'worker-agent';

/** One process of a development cluster. */
export interface PlannedProcess {
  readonly role: DevRole;
  readonly id: string;
  /** The folder of the app's bundle, such as `coordinator`. It is a sibling of the CLI's folder. */
  readonly app: string;
  readonly args: readonly string[];
  /** The host:port that the process listens on. Empty for agents, which don't listen. */
  readonly address: string;
  /** The host:port of the process's HTTP server, if it has one. */
  readonly httpAddress?: string;
}

export interface DevOptions {
  readonly coordinators: number;
  readonly agents: number;
  /** The absolute path of the data directory. */
  readonly data: string;
  readonly basePort: number;
  readonly access: AccessMode;
  readonly nodeStore: 'embedded' | 'consul' | 'zookeeper';
  readonly consul: string;
  readonly zookeeper: string;
  /** Extra command-line arguments for the coordinators. */
  readonly coordinatorArgs: readonly string[];
  /** Extra command-line arguments for the agents. */
  readonly agentArgs?: readonly string[];
  /** The maximum concurrent attempts per agent. Undefined uses the agent's default. */
  readonly capacity: number | undefined;
}

/**
 * How long an agent may take to stop its jobs at shutdown. Keep it well below the time that `synod dev` waits for the
 * agent to exit.
 */
const AGENT_STOP_TIMEOUT = '6s';
const HTTP_OFFSET = 100;
export const KEY_FILE = 'cluster.key';

const local = (port: number) => `127.0.0.1:${port}`;

/** Lists the processes to start. The registry listens on `basePort`, and coordinator number i on `basePort + i`. */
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
  const isOpen = options.access === 'open';
  // An open cluster admits processes without the key too. It has a key so that it can require tokens while it runs.
  const key = ['--cluster-key-file', join(data, KEY_FILE), ...(isOpen ? ['--allow-unidentified'] : [])];
  const access = ['--access', options.access, ...(isOpen ? [] : ['--require-tokens'])];
  const secretsKey = ['--secrets-key-file', join(data, SECRETS_KEY_FILE)];
  const store = ['--node-store', nodeStore, ...outside];
  const capacity = options.capacity === undefined ? [] : ['--capacity', String(options.capacity)];
  return [
    ...members.map(({ id, address, httpAddress }) => {
      const where = ['--id', id, '--listen', address, '--http-listen', httpAddress, '--data', join(data, id)];
      const args = [
        ...where,
        '--initial-members',
        initialMembers,
        ...key,
        ...access,
        ...store,
        ...secretsKey,
        ...options.coordinatorArgs,
      ];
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

/** Returns all ports that the cluster listens on. */
export function portsOf(options: DevOptions): readonly number[] {
  const grpc = numbered(options.coordinators + 1, (i) => options.basePort + i - 1);
  const http = numbered(options.coordinators, (i) => options.basePort + HTTP_OFFSET + i);
  return [...grpc, ...http];
}

function numbered<Value>(count: number, create: (number: number) => Value): Value[] {
  return Array.from({ length: count }, (_, index) => create(index + 1));
}
