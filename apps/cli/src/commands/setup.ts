import { CONSUL_OPTIONS, type UsageCommand } from '@synod/config';
import type { Command } from 'commander';
import { checked, withExamples, words } from '../flags/flags.js';
import type { CliSession } from '../session/session.js';
import { ADMIN_CONFIG, setUpFirst, setUpJoining, type SetupFlags, type SetupOutcome } from '../setup/set-up.js';
import { givenWord, WORD_HELP } from '../tls/read-join-token.js';
import { NAME_HELP } from '../tls/tls-subject.js';

const LOGIN = `synod token bootstrap --config ${ADMIN_CONFIG} --data /var/lib/synod-coordinator | synod login --config ${ADMIN_CONFIG}`;

/** Certificate, options and start of a service, in one command for each host. */
export function addSetupCommand(root: UsageCommand, session: CliSession): void {
  const setup = root
    .command('setup')
    .summary('make this host part of a cluster, with TLS, under systemd')
    .description(
      'Writes certificate and options of a service to /etc/synod, and starts its unit of systemd. For root.',
    );
  const init = setup
    .command('init')
    .summary('found a cluster on this host')
    .description(
      `Makes an authority, and starts the first coordinator, which keeps the authority’s key. ${ADMIN_CONFIG} is for --config of this command line.`,
    );
  withExamples(init, [['synod setup init --host a.example.org', 'a cluster of one, which others can join']]);
  withHostFlags(init).action(async (flags: SetupFlags) => {
    await session.show(await setUpFirst(flags), (outcome) => `${outcomeText(outcome)}To log in:\n  ${LOGIN}\n`);
  });
  const join = setup
    .command('join')
    .summary('join a cluster with a word')
    .description('Gets a certificate for the word, and starts the coordinator, agent or registry that the word is for.')
    .argument('<word>', WORD_HELP)
    .option('--replaces <id>', 'the member in whose place a coordinator joins');
  withExamples(join, [['synod setup join WORD', 'with a word of the role agent, this host runs jobs']]);
  withHostFlags(join).action(async (word: string, flags: SetupFlags) => {
    await session.show(await setUpJoining(await givenWord(word, session.io), flags), outcomeText);
  });
}

function withHostFlags(command: Command): Command {
  return command
    .option('--name <name>', NAME_HELP)
    .option(
      '--host <host,…>',
      'names and IP addresses of a coordinator or registry, of which others use the first; default: the name of this host',
      words,
    )
    .option('--consul <url>', 'this host’s Consul agent', checked('--consul', CONSUL_OPTIONS.consul))
    .option('--no-start', 'only write the files, so that options can be added first');
}

function outcomeText({ unit, id, config, started }: SetupOutcome): string {
  return started
    ? `${unit} was started as ${id}. Its options are in ${config}, its log in journalctl -u ${unit}\n`
    : `The options of ${id} are in ${config}. To start it: systemctl enable --now ${unit}\n`;
}
