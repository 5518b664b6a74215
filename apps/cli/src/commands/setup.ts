import { CONSUL_OPTIONS, option, UsageError, type UsageCommand } from '@synod/config';
import { proxySettings } from '@synod/outbound';
import type { Command } from 'commander';
import { checked, withExamples, words } from '../flags/flags.js';
import { provideKeySecret } from '../kubernetes/key-secret.js';
import { secretsOfOwnNamespace } from '../kubernetes/secret-store.js';
import type { CliSession } from '../session/session.js';
import { PORTS } from '../setup/service-options.js';
import { ADMIN_CONFIG, setUpFirst, setUpJoining, type SetupFlags, type SetupOutcome } from '../setup/set-up.js';
import { valueStoreSetup } from '../setup/value-store.js';
import { readJoinToken, JOIN_TOKEN_HELP } from '../tls/read-join-token.js';
import { NAME_HELP } from '../tls/tls-subject.js';

const LOGIN = `synod token bootstrap --config ${ADMIN_CONFIG} --data /var/lib/synod-coordinator | synod login --config ${ADMIN_CONFIG}`;

/**
 * Adds the command `synod setup`, which is run once on each host. It gets a certificate for the host, writes the
 * configuration and starts a service.
 */
export function addSetupCommand(root: UsageCommand, session: CliSession): void {
  const setup = root
    .command('setup')
    .summary('set up this host as a cluster node, with TLS and systemd')
    .description(
      "Writes a service's certificate and configuration to /etc/synod, and starts its systemd unit. Run it as root.",
    );
  const init = setup
    .command('init')
    .summary('create a new cluster on this host')
    .description(
      `Creates a certificate authority (CA) and a key for named secrets, and starts the first coordinator, which keeps the CA key. To connect, pass ${ADMIN_CONFIG} to synod as --config.`,
    );
  withExamples(init, [
    ['synod setup init --host a.example.org', 'create a single-coordinator cluster that other hosts can join'],
  ]);
  withHostFlags(init, session).action(async (flags: SetupFlags) => {
    await session.show(await setUpFirst(flags), (outcome) => `${outcomeText(outcome)}To log in:\n  ${LOGIN}\n`);
  });
  const join = setup
    .command('join')
    .summary('join a cluster with a join token')
    .description(
      'Exchanges the join token for a certificate, then starts a coordinator, agent or registry, according to the ' +
        "token's role.",
    )
    .argument('<join-token>', JOIN_TOKEN_HELP)
    .option('--replaces <id>', 'id of the member that the new coordinator replaces');
  withExamples(join, [['synod setup join TOKEN', 'with a join token for the agent role, this host runs jobs']]);
  withHostFlags(join, session).action(async (joinToken: string, flags: SetupFlags) => {
    await session.show(await setUpJoining(await readJoinToken(joinToken, session.io), flags), outcomeText);
  });
  addKubernetesKeyCommand(setup, session);
}

function addKubernetesKeyCommand(setup: UsageCommand, session: CliSession): void {
  const command = setup
    .command('kubernetes-key')
    .summary('create the key for named secrets in a Kubernetes Secret')
    .description(
      'The Helm chart runs this in a pod. It creates the Secret in the pod’s namespace, and never changes an existing one.',
    )
    .argument('<secret>', 'name of the Kubernetes Secret');
  withExamples(command, [['synod setup kubernetes-key synod-secrets-key', 'create the Secret unless it exists']]);
  command.action(async (secret: string) => {
    const created = await provideKeySecret(await secretsOfOwnNamespace(session.io.env), secret);
    await session.show(
      { secret, created },
      () => `the Secret ${secret} ${created ? 'has a new key' : 'keeps its key'}\n`,
    );
  });
}

function withHostFlags(command: Command, { io }: CliSession): Command {
  return command
    .option('--name <name>', NAME_HELP)
    .option(
      '--host <host,…>',
      "DNS names and IP addresses of a coordinator or registry; the first is advertised (default: this host's name)",
      words,
    )
    .option('--consul <url>', "URL of this host's Consul agent", checked('--consul', CONSUL_OPTIONS.consul))
    .option(
      '--outbound-proxy <url>',
      'proxy for the notifications of a coordinator, or the requests of an agent',
      proxyUrl,
    )
    .option(
      '--value-store <url|dir>',
      "a coordinator's store for large values: a shared directory, or s3://BUCKET/PREFIX with this shell's AWS variables",
      (text) => valueStoreSetup(text, io.env),
    )
    .option(
      '--token-listen <host:port>',
      "a coordinator's address for callers without a client certificate, such as 0.0.0.0:7701",
      tokenAddress,
    )
    .option(
      '--console-url <url>',
      "public URL of a coordinator's console, for a reverse proxy and for links in notifications",
      checked('--console-url', option.url({ summary: '' })),
    )
    .option('--no-start', 'write the files without starting the service, so that you can add options first');
}

function tokenAddress(value: string): string {
  checked('--token-listen', option.address({ summary: '' }))(value);
  const port = Number(value.split(':').at(-1));
  if (port !== PORTS.coordinator && port !== PORTS.http && port !== PORTS.join) return value;
  const message = `coordinators use the port ${port} for another purpose: give --token-listen a port such as 7701`;
  throw new UsageError({ code: 'invalidValue', option: '--token-listen' }, message);
}

function proxyUrl(value: string): string {
  if (value === 'env') {
    const message = "a service doesn't see this shell's variables: give --outbound-proxy the proxy's URL";
    throw new UsageError({ code: 'invalidValue', option: '--outbound-proxy' }, message);
  }
  proxySettings(value, {});
  return value;
}

function outcomeText({ unit, id, config, variables, started }: SetupOutcome): string {
  const files = variables === undefined ? config : `${config} and ${variables}`;
  return started
    ? `${unit} was started as ${id}. Its options are in ${files}, its log in journalctl -u ${unit}\n`
    : `The options of ${id} are in ${files}. To start it: systemctl enable --now ${unit}\n`;
}
