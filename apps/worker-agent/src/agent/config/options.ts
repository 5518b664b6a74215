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
import { PROXY_OPTIONS } from '@synod/outbound';
import { CAPACITY_MAX } from '@synod/wire';
import { DEFAULT_ORPHAN_GRACE_MS } from '../../shared/protocol/guard-arguments.js';

/**
 * The default number of jobs that a worker runs at once, per processor. It is above 1 because shell jobs mostly wait
 * for I/O. Hosts with CPU-bound jobs should configure a lower capacity.
 */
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
    summary: 'Data directory of this agent, for running attempts, results and output',
    default: './.synod-agent',
    valueName: 'dir',
  }),
  coordinators: option.addresses({
    summary: 'Coordinators; 127.0.0.1:7401 to :7403 when no registry, Consul or ZooKeeper is given either',
    group: 'Cluster',
  }),
  registry: option.addresses({
    summary: 'Registries (or coordinators) used to find coordinators and to register this worker',
    group: 'Cluster',
  }),
  capacity: option.integer({
    summary: 'How many attempts may run at once',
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
      'What jobs can reserve, such as cpu=6,memory=24Gi,gpu=2,matlab=3; cpu, memory and NVIDIA GPUs are detected unless given',
    group: 'Work',
  }),
  maxMemoryPercent: option.integer({
    summary:
      'When the agent’s container or control group uses more of its memory limit, the largest command is killed and fails; off by default',
    min: 10,
    max: 99,
    unit: 'percent',
    group: 'Work',
  }),
  onStop: option.choice({
    summary:
      'What SIGTERM does to running attempts: "drain" lets them finish for --stop-timeout (at-most-once attempts for up to a day); "end" stops them, so that they run elsewhere; "keep" leaves them to the next agent',
    choices: ['drain', 'end', 'keep'],
    default: 'end',
    group: 'Work',
  }),
  stopTimeout: option.durationMs({
    summary:
      'How long shutdown waits for attempts: with --on-stop end before killing them, with drain before stopping them',
    minMs: 0,
    maxMs: 3_600_000,
    default: 30_000,
    group: 'Work',
  }),
  restartGrace: option.durationMs({
    summary:
      'How long the guard waits for a restarted agent before it kills the attempts; a longer wait delays the jobs of a dead agent',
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
      'Control group (v2) that is delegated to the agent, or "auto" for its own; used to limit jobs and to kill every process they started',
    valueName: 'dir',
    group: 'Work',
  }),
  httpPrivateRedirects: option.boolean({
    summary:
      'Let http jobs and fetch follow redirects into private networks, such as this host and its cloud metadata service',
    default: false,
    group: 'Work',
  }),
  httpForbidPrivate: option.boolean({
    summary: 'Refuse all requests of http jobs and fetch to private networks, even to the job’s own URL',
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
      'User for jobs that name no user. By default the agent’s own, or nobody if the agent is root and has a TLS key, a cluster key, --secrets or --allow-users',
    valueName: 'name',
    group: 'Secrets and users',
  }),
  allowUsers: option.list({
    summary: 'Users that jobs may name, besides --job-user; other jobs fail. By default any user, including root',
    group: 'Secrets and users',
  }),
  keepEnv: option.list({
    summary:
      'Variables of the agent that jobs of other users inherit besides PATH, the locale, proxies and CAs, such as JAVA_HOME,AWS_*',
    group: 'Secrets and users',
  }),
  workDir: option.string({
    summary: 'Where jobs that run as another user than the agent have their working directories; by default /var/tmp',
    valueName: 'dir',
    group: 'Secrets and users',
  }),
  containers: option.choice({
    summary: 'Container engine that runs jobs with an image; without it, this agent gets no such jobs',
    choices: ['podman', 'docker'],
    group: 'Containers',
  }),
  allowImages: option.list({
    summary:
      'Only these images are run, such as python:3.13-slim,registry.example.com/team/*; other jobs fail. By default any image, or none with --allow-commands',
    group: 'Containers',
  }),
  allowMounts: option.list({
    summary:
      'Paths of this host that containers may mount, with everything below them; add :ro to allow only reading. By default none',
    group: 'Containers',
  }),
  allowHostNetwork: option.boolean({
    summary: 'Let containers use the network of this host, including its loopback interface',
    default: false,
    group: 'Containers',
  }),
  pullTimeout: option.durationMs({
    summary: 'How long pulling an image may take; this time does not count toward the job’s own timeout',
    minMs: 1_000,
    maxMs: 86_400_000,
    default: 600_000,
    group: 'Containers',
  }),
  outputBytes: option.size({
    summary:
      'Output kept per stream of an attempt; beyond it the oldest output is dropped. Timestamps take up to an eighth more',
    minBytes: 64 * 1024,
    maxBytes: 2 ** 40,
    default: 64 * 1024 * 1024,
    group: 'Output',
  }),
  keepAttempts: option.integer({
    summary:
      'How many finished attempts keep their output on this host; beyond it, the queue with the most loses its oldest',
    min: 0,
    max: 1_000_000,
    unit: 'attempts',
    default: 1_000,
    group: 'Output',
  }),
  keepBytes: option.size({
    summary: 'Total disk space for the output and directories of finished attempts',
    minBytes: 0,
    maxBytes: 2 ** 50,
    default: 2 ** 30,
    group: 'Output',
  }),
  cacheBytes: option.size({
    summary: 'Total disk space for cached bundles and fetched files; beyond it the least recently used are removed',
    minBytes: 0,
    maxBytes: 2 ** 50,
    default: 10 * 2 ** 30,
    group: 'Files',
  }),
  fetchBytes: option.size({
    summary: 'Size of the largest file that a job may fetch',
    minBytes: 0,
    maxBytes: 2 ** 50,
    default: 10 * 2 ** 30,
    group: 'Files',
  }),
  ...PROXY_OPTIONS,
  ...CONSUL_OPTIONS,
  ...ZOOKEEPER_OPTIONS,
  ...PEER_OPTIONS,
  ...LOG_OPTIONS,
};

export type AgentOptions = ResolvedOptions<typeof DEFINITIONS>;

export const agentOptions = defineOptions({
  name: 'worker-agent',
  summary: 'Runs the attempts that a Synod cluster assigns to this host.',
  usualFlags: [
    '--id',
    '--coordinators',
    '--data',
    '--capacity',
    '--labels',
    '--job-user',
    '--secrets',
    '--containers',
    '--tls-cert',
    '--tls-key',
    '--tls-ca',
    '--config',
  ],
  options: DEFINITIONS,
});

/** The coordinators' default local addresses, so that an agent and a coordinator find each other without options. */
export const LOCAL_COORDINATORS: readonly string[] = ['127.0.0.1:7401', '127.0.0.1:7402', '127.0.0.1:7403'];

export function givenCoordinators(options: AgentOptions): readonly string[] {
  if (options.coordinators !== undefined) return options.coordinators;
  const places = [options.registry, options.consul, options.zookeeper];
  return places.every((place) => place === undefined) ? LOCAL_COORDINATORS : [];
}
