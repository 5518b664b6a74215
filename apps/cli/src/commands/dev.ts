import { delimiter, dirname, join, resolve } from 'node:path';
import type { AccessMode } from '@synod/client';
import { kebabCase, option, UsageError, type UsageCommand } from '@synod/config';
import { HAS_PROC } from '@synod/observability';
import { proxySettings } from '@synod/outbound';
import { CAPACITY_MAX } from '@synod/wire';
import { Option } from 'commander';
import { Demo } from '../demo/demo.js';
import { banner } from '../dev/banner.js';
import { checkPlatform } from '../dev/checks.js';
import { DevCluster } from '../dev/dev-cluster.js';
import { awaitServing, type ClusterProbe } from '../dev/probe.js';
import { checked, withExamples } from '../flags/flags.js';
import type { CliIo } from '../io/io.js';
import type { CliSession } from '../session/session.js';

const coordinators = option.integer({ summary: '', min: 1, max: 9, unit: 'coordinators' });
const agents = option.integer({ summary: '', min: 0, max: 100, unit: 'agents' });
const basePort = option.integer({ summary: '', min: 1_024, max: 65_000, unit: 'port' });
const capacity = option.integer({ summary: '', min: 1, max: CAPACITY_MAX, unit: 'attempts' });
const nodeStore = option.choice({ summary: '', choices: ['embedded', 'consul', 'zookeeper'] });
const access = option.choice({ summary: '', choices: ['open', 'tokens'] });
const engine = option.choice({ summary: '', choices: ['podman', 'docker'] });
const consul = option.url({ summary: '' });

/** The demo has its own data directory, so that its schedules don't go on firing in the usual cluster. */
const DEMO_DATA = '.synod-demo';
/** The demo's commands mostly sleep, so an agent can run more of them than it has CPUs. */
const DEMO_CAPACITY = 8;

interface DevFlags {
  readonly demo?: boolean;
  readonly coordinators: number;
  readonly agents: number;
  readonly data: string;
  readonly basePort: number;
  readonly nodeStore: 'embedded' | 'consul' | 'zookeeper';
  readonly consul: string;
  readonly zookeeper: string;
  readonly access: AccessMode;
  readonly taskStore?: string;
  readonly recordCache?: string;
  readonly valueStore?: string;
  readonly keepValuesFor?: string;
  readonly valueBudget?: string;
  readonly smtp?: string;
  readonly smtpCa?: string;
  readonly smtpHello?: string;
  readonly mailFrom?: string;
  readonly consoleUrl?: string;
  readonly otlpEndpoint?: string;
  readonly outboundProxy?: string;
  readonly outputBytes?: string;
  readonly secrets?: string;
  readonly jobUser?: string;
  readonly containers?: string;
  readonly allowImages?: string;
  readonly allowMounts?: string;
  readonly allowHostNetwork?: boolean;
  readonly capacity?: number;
  readonly restart?: boolean;
}

/** The dependencies of `synod dev` that tests replace. */
export interface DevCommandModules {
  readonly appsDir: string;
  readonly probe: ClusterProbe;
  readonly leftoversMs?: number;
}

/** The CLI's bundle is `dist/apps/cli/main.cjs`, so the other apps are in sibling folders. */
export const REAL_MODULES: DevCommandModules = { appsDir: resolve(__dirname, '..'), probe: awaitServing };

export function addDevCommand(root: UsageCommand, session: CliSession, modules: DevCommandModules): void {
  const command = root
    .command('dev')
    .summary('run a development cluster on this machine, in the foreground')
    .description(
      'Starts a registry (on the base port B), coordinators (on B+1, B+2, …; HTTP on B+101, B+102, …) and agents ' +
        'as separate processes. Prints the line "ready" once there is a leader and all agents are registered. ' +
        'Ctrl-C stops all processes, and a second Ctrl-C kills them. State is kept in the --data directory across ' +
        'restarts, with logs in its logs folder. Its cluster.json lists the processes: {"processes": [{"role", ' +
        '"id", "pid", "address"}]}. The processes exit when dev does, even if dev is killed with SIGKILL. Closing ' +
        'the terminal does not stop them: in that case, send SIGTERM to dev.',
    )
    .addOption(
      new Option(
        '--demo',
        `fill the cluster with example jobs that keep running; --data defaults to ${DEMO_DATA}`,
      ).implies({ data: DEMO_DATA, capacity: DEMO_CAPACITY }),
    )
    .option('--coordinators <number>', 'number of coordinators, 1 to 9', checked('--coordinators', coordinators), 3)
    .option('--agents <number>', 'number of worker agents, 0 to 100', checked('--agents', agents), 2)
    .option('--data <dir>', 'data directory of the cluster', '.synod')
    .option('--base-port <port>', 'port of the registry', checked('--base-port', basePort), 7_400)
    .option('--capacity <number>', 'maximum concurrent attempts per agent', checked('--capacity', capacity))
    .option(
      '--node-store <choice>',
      'service discovery backend: embedded, consul or zookeeper',
      checked('--node-store', nodeStore),
      'embedded',
    )
    .option(
      '--consul <url>',
      'URL of the Consul agent, for --node-store consul',
      checked('--consul', consul),
      'http://127.0.0.1:8500',
    )
    .option('--zookeeper <servers>', 'ZooKeeper servers, for --node-store zookeeper', '127.0.0.1:2181')
    .option('--task-store <url>', 'Redis or Valkey server that stores the records of all finished jobs')
    .option('--record-cache <url>', 'memcached servers that cache the task store: memcached://host:port,…')
    .option('--value-store <url|dir>', 'store for large values: s3://BUCKET/PREFIX or a directory (default: in --data)')
    .option('--keep-values-for <duration>', 'how long a large value is kept after its last use, such as 1h')
    .option('--value-budget <size>', 'total size of the large values, such as 10GiB')
    .option('--smtp <url>', 'mail server for notifications: smtp://host:port')
    .option('--smtp-ca <file>', "authority that signed the mail server's certificate")
    .option('--smtp-hello <name>', 'host name with which the mail server is greeted')
    .option('--mail-from <address>', 'sender address of notification emails')
    .option('--console-url <url>', 'public URL of the console, for a reverse proxy and for links in notifications')
    .option('--otlp-endpoint <url>', 'OpenTelemetry collector that receives a trace of each job')
    .option('--outbound-proxy <url>', 'proxy for notifications, http jobs and fetch, or "env" to follow HTTPS_PROXY')
    .option('--output-bytes <size>', 'how much of each output stream the agents keep, such as 1GiB')
    .option('--secrets <dir>', 'directory of secrets that jobs can use, one file per secret')
    .option('--job-user <name>', 'user that jobs run as (default: you; nobody if you are root and give --secrets)')
    .option('--containers <engine>', 'run jobs with an image, using podman or docker', checked('--containers', engine))
    .option('--allow-images <patterns>', 'images that jobs may use, separated by commas (default: any)')
    .option('--allow-mounts <paths>', 'absolute paths that containers may mount, separated by commas (default: none)')
    .option('--allow-host-network', 'let containers use the network of this machine')
    .option(
      '--access <choice>',
      'tokens: only you get in, and your programs find the token by themselves; open: any user of this machine gets in',
      checked('--access', access),
      'tokens',
    )
    .option('--restart', 'restart processes that exit, with exponential backoff');
  withExamples(command, [
    ['synod dev', 'start three coordinators and two agents, with state in .synod'],
    ['synod dev --demo', 'start a cluster with example schedules and workflows to explore in the console'],
    ['synod dev --data /tmp/try --base-port 8400 --agents 4', 'start a second cluster on the same machine'],
    ['synod dev --node-store consul --consul http://127.0.0.1:8500', 'use Consul for service discovery'],
  ]);
  command.action(async (flags: DevFlags) => runDev(session, flags, modules, command));
}

async function runDev(
  session: CliSession,
  flags: DevFlags,
  modules: DevCommandModules,
  command: UsageCommand,
): Promise<void> {
  checkPlatform();
  for (const store of ['consul', 'zookeeper'] as const) {
    if (flags.nodeStore === store || command.getOptionValueSource(store) !== 'cli') continue;
    const option = `--${store}`;
    throw new UsageError({ code: 'invalidCombination', option }, `${option} needs --node-store ${store}`);
  }
  if (flags.demo && flags.agents === 0)
    throw new UsageError({ code: 'invalidCombination', option: '--demo' }, '--demo needs --agents 1 or more');
  const demo = flags.demo ? new Demo(session, join(modules.appsDir, 'cli', 'demo')) : undefined;
  const ownEnv = flags.demo ? withNodeOnPath(session.io.env) : session.io.env;
  const { outboundProxy } = flags;
  // Refuse an invalid proxy before any process starts. It is passed on as a variable, because it may hold a password.
  proxySettings(outboundProxy, ownEnv);
  const env = outboundProxy === undefined ? ownEnv : { ...ownEnv, SYNOD_OUTBOUND_PROXY: outboundProxy };
  const { taskStore, recordCache, smtp, mailFrom, consoleUrl, otlpEndpoint, outputBytes } = flags;
  const coordinatorArgs = toFlags({
    taskStore,
    recordCache,
    valueStore: flags.valueStore ?? env['SYNOD_VALUE_STORE'] ?? resolve(flags.data, 'values'),
    keepValuesFor: flags.keepValuesFor,
    valueBudget: flags.valueBudget,
    smtp,
    smtpCa: flags.smtpCa && resolve(flags.smtpCa),
    smtpHello: flags.smtpHello,
    mailFrom,
    consoleUrl,
    otlpEndpoint,
  });
  // When running as root, name root explicitly as the user for jobs. Otherwise the agents would run jobs as `nobody`,
  // which is their default when they run as root and have a cluster key.
  const jobUser =
    flags.jobUser ??
    session.io.env['SYNOD_JOB_USER'] ??
    (flags.secrets === undefined && process.getuid?.() === 0 ? '0' : undefined);
  const { containers, allowImages, allowMounts } = flags;
  const agentArgs = [
    ...toFlags({ secrets: flags.secrets && resolve(flags.secrets), jobUser, outputBytes }),
    ...toFlags({ containers, allowImages, allowMounts }),
    ...(flags.allowHostNetwork === true ? ['--allow-host-network'] : []),
  ];
  const cluster = new DevCluster(
    {
      ...flags,
      coordinatorArgs,
      agentArgs,
      data: resolve(flags.data),
      capacity: flags.capacity,
      restart: flags.restart === true,
    },
    { ...modules, env, note: (line) => session.note(line) },
  );
  session.io.runAsService();
  session.io.useOutputAsLog();
  let stopping = false;
  let stopped: () => void = () => undefined;
  const stopAsked = new Promise<void>((resolve) => (stopped = resolve));
  const stopListening = session.io.onInterrupt(() => {
    if (stopping) cluster.kill();
    else session.io.stdout.write('stopping…\n');
    stopping = true;
    stopped();
  });
  try {
    const starting = cluster.start().then(() => demo?.start(cluster.addresses));
    starting.catch(() => undefined);
    await Promise.race([starting, stopAsked]);
    if (!stopping) {
      if (!HAS_PROC && flags.agents > 0) {
        const log = join(resolve(flags.data), 'logs', 'w1.log');
        session.note(
          `without Linux's /proc, the agents supervise commands less strictly; the start of ${log} says how`,
        );
      }
      await session.print(banner(cluster, resolve(flags.data), demo?.folder));
      await stopAsked;
    }
  } finally {
    await demo?.stop();
    await cluster.stop();
    stopListening();
  }
}

/** Lets jobs run `node`, even if this program was started by a Node that is not on the PATH. */
function withNodeOnPath(env: CliIo['env']): CliIo['env'] {
  return { ...env, PATH: [dirname(process.execPath), env['PATH'] ?? '/bin:/usr/bin'].join(delimiter) };
}

function toFlags(values: Readonly<Record<string, string | undefined>>): readonly string[] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${kebabCase(name)}`, value],
  );
}
