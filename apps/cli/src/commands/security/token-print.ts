import type { UsageCommand } from '@synod/config';
import { isRunning, readLocalClusters, type LocalCluster, type LocalServer } from '@synod/rpc';
import { consoleLink, localClusterAt } from '../../connection/local-cluster.js';
import { CliError, EXIT } from '../../errors/failure.js';
import { withExamples } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';

export function addTokenPrintCommand(token: UsageCommand, session: CliSession): void {
  const print = token
    .command('print')
    .summary('print the token of your local cluster')
    .description(
      'Prints the admin token of the cluster that you started with `npm start` or `synod dev`, for programs such as ' +
        'curl and grpcurl. The command line and the libraries find it by themselves. If the cluster has other than ' +
        'the default ports, give --address. The token of a saved context is never printed.',
    )
    .option('--link', 'print the link that signs you in to the console instead');
  withExamples(print, [
    [
      'synod token print | sed "s/^/Authorization: Bearer /" | curl -H @- 127.0.0.1:7501/v1/jobs',
      'call the HTTP API, and keep the token out of the arguments, which other users can see',
    ],
    ['synod token print --link', 'print the link to the console again'],
  ]);
  print.action(async ({ link }: { readonly link?: boolean }) => {
    const addresses = session.addressesWithoutContext;
    const cluster = localClusterAt(addresses, session.io.env);
    if (cluster === undefined) throw noLocalCluster(session, addresses);
    const [coordinator] = servingCoordinators(cluster);
    if (cluster.token === undefined || coordinator?.httpAddress === undefined) {
      const message = 'the local cluster is not serving: wait until it prints "ready", or restart it';
      throw new CliError('notReady', message, EXIT.unavailable);
    }
    if (link)
      await session.show({ link: consoleLink(coordinator.httpAddress, cluster.consoleToken) }, (it) => `${it.link}\n`);
    else await session.show({ token: cluster.token }, (it) => `${it.token}\n`);
  });
}

function servingCoordinators({ servers }: LocalCluster): LocalServer[] {
  return servers.filter((server) => server.role === 'coordinator' && isRunning(server.process));
}

function noLocalCluster(session: CliSession, addresses: readonly string[]): CliError {
  const others = readLocalClusters(session.io.env).flatMap((cluster) => servingCoordinators(cluster).slice(0, 1));
  const advice =
    others.length > 0
      ? `give ${others.map(({ address }) => `--address ${address}`).join(' or ')}`
      : 'start one with npm start or synod dev. An open cluster needs no token, and for any other, see synod token create';
  const message = `you have no local cluster with a token at ${addresses.join(',')}: ${advice}`;
  return new CliError('localClusterUnknown', message, EXIT.notFound);
}
