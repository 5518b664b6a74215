import { availableParallelism, hostname } from 'node:os';
import {
  CONSUL_OPTIONS,
  defineOptions,
  LOG_OPTIONS,
  option,
  PEER_OPTIONS,
  type ResolvedOptions,
  ZOOKEEPER_OPTIONS,
} from '@synod/config';
import { CAPACITY_MAX } from '@synod/wire';
import { DEFAULT_ORPHAN_GRACE_MS } from './guard/options.js';

/** Default capacity per processor. Shell jobs mostly wait; hosts with CPU-bound jobs should set a lower capacity. */
const ATTEMPTS_PER_PROCESSOR = 4;

const DEFINITIONS = {
  id: option.string({
    summary: 'Name of this worker, unique in the cluster',
    default: hostname()
      .replace(/[^A-Za-z0-9._-]/g, '-')
      .replace(/^[^A-Za-z0-9]+/, '')
      .slice(0, 128),
    defaultText: 'name of the host',
    pattern: /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/,
    patternText: '1 to 128 of letters, digits, dots, dashes and underscores, first a letter or digit',
  }),
  data: option.string({
    summary: 'Directory of its own: what runs, results, output',
    default: './.synod-agent',
    valueName: 'dir',
  }),
  coordinators: option.addresses({
    summary: 'Coordinators; 127.0.0.1:7401 to :7403 when no registry, Consul or ZooKeeper is given either',
    group: 'Cluster',
  }),
  registry: option.addresses({
    summary: 'Registries (or coordinators) to find coordinators through and to register at',
    group: 'Cluster',
  }),
  capacity: option.integer({
    summary: 'Attempts at the same time',
    min: 1,
    max: CAPACITY_MAX,
    unit: 'attempts',
    default: Math.min(CAPACITY_MAX, availableParallelism() * ATTEMPTS_PER_PROCESSOR),
    defaultText: `${ATTEMPTS_PER_PROCESSOR} for each processor`,
    group: 'Work',
  }),
  labels: option.keyValues({ summary: 'Labels that jobs can ask for', group: 'Work' }),
  resources: option.keyValues({
    summary:
      'What jobs can reserve, such as cpu=6,memory=24Gi,gpu=2,matlab=3; cpu, memory and NVIDIA GPUs are found out unless given',
    group: 'Work',
  }),
  onStop: option.choice({
    summary:
      'At SIGTERM: "drain" lets what runs end for --stop-timeout, and what may run at most once for up to a day; "end" ends it, so that it runs elsewhere; "keep" leaves it to an agent started in its place',
    choices: ['drain', 'end', 'keep'],
    default: 'end',
    group: 'Work',
  }),
  stopTimeout: option.durationMs({
    summary:
      'How long attempts have in all: with --on-stop end before they are killed, with drain before they are told to end',
    minMs: 0,
    maxMs: 3_600_000,
    default: 30_000,
    group: 'Work',
  }),
  restartGrace: option.durationMs({
    summary:
      'How long the guard waits for a restarted agent before it ends what runs; longer delays the jobs of a dead one',
    minMs: 500,
    maxMs: 60_000,
    default: DEFAULT_ORPHAN_GRACE_MS,
    group: 'Work',
  }),
  allowCommands: option.list({
    summary: 'Only these commands are run, by absolute path; others fail with exit status 126',
    group: 'Work',
  }),
  cgroup: option.string({
    summary:
      'Control group (v2) that is delegated to the agent, or "auto" for its own: for limits of jobs, and to end all that they started',
    valueName: 'dir',
    group: 'Work',
  }),
  httpPrivateRedirects: option.boolean({
    summary: 'Requests of http jobs follow redirects into private networks, such as this host and its cloud metadata',
    default: false,
    group: 'Work',
  }),
  httpForbidPrivate: option.boolean({
    summary: 'Requests of http jobs never go into private networks, not even where the job says so',
    default: false,
    group: 'Work',
  }),
  secrets: option.string({
    summary: 'Directory with the secrets that jobs may name, a file for each; their values stay on this host',
    valueName: 'dir',
    group: 'Secrets and users',
  }),
  jobUser: option.string({
    summary:
      'User of jobs that name none. By default the agent’s own; nobody where it is root and has a TLS key, a cluster key, --secrets or --allow-users',
    valueName: 'name',
    group: 'Secrets and users',
  }),
  allowUsers: option.list({
    summary: 'Jobs may name only these users, and the one of --job-user; others fail. By default any, root too',
    group: 'Secrets and users',
  }),
  workDir: option.string({
    summary: 'Where jobs that run as another user than the agent have their working directories; by default /var/tmp',
    valueName: 'dir',
    group: 'Secrets and users',
  }),
  outputBytes: option.size({
    summary:
      'Output kept of each stream of an attempt; the oldest part of a longer one is dropped. Times of its parts take an eighth more',
    minBytes: 64 * 1024,
    maxBytes: 2 ** 40,
    default: 64 * 1024 * 1024,
    group: 'Output',
  }),
  keepAttempts: option.integer({
    summary: 'Ended attempts whose output stays on this host',
    min: 0,
    max: 1_000_000,
    unit: 'attempts',
    default: 1_000,
    group: 'Output',
  }),
  keepBytes: option.size({
    summary: 'What the output and directories of ended attempts may take together',
    minBytes: 0,
    maxBytes: 2 ** 50,
    default: 2 ** 30,
    group: 'Output',
  }),
  ...CONSUL_OPTIONS,
  ...ZOOKEEPER_OPTIONS,
  ...PEER_OPTIONS,
  ...LOG_OPTIONS,
};

export type AgentOptions = ResolvedOptions<typeof DEFINITIONS>;

export const agentOptions = defineOptions({
  name: 'worker-agent',
  summary: 'Runs the attempts that a Synod cluster assigns to this host.',
  options: DEFINITIONS,
});

/** The coordinators' default local addresses, so that an agent and a coordinator find each other without options. */
export const LOCAL_COORDINATORS: readonly string[] = ['127.0.0.1:7401', '127.0.0.1:7402', '127.0.0.1:7403'];

export function givenCoordinators(options: AgentOptions): readonly string[] {
  if (options.coordinators !== undefined) return options.coordinators;
  const places = [options.registry, options.consul, options.zookeeper];
  return places.every((place) => place === undefined) ? LOCAL_COORDINATORS : [];
}
