import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '@synod/e2e';
import type { Place } from '../peers/job-library.js';
import type { Keep } from '../peers/resources.js';
import { HOST, PeerServer, readableCopy } from '../peers/servers.js';

/** Restate's default of 24 partitions is meant for larger machines. */
const PARTITIONS = 2;

/** Starts a Restate cluster of `copies` nodes, in which a majority flushes each record of the log. */
export async function startRestate(
  packages: string,
  copies: number,
  keep: Keep,
): Promise<{ readonly servers: readonly PeerServer[]; readonly place: Place }> {
  const programs = join(packages, `node_modules/@restatedev/restate-server-linux-${process.arch}/bin`);
  const program = join(readableCopy(programs), 'restate-server');
  const nodePorts = await freePorts(copies);
  const adminPorts = await freePorts(copies);
  const servers = await Promise.all(
    nodePorts.map(async (nodePort, index) => {
      const server = await PeerServer.start('', 'SIGKILL', (directory, ingressPort) => {
        const file = join(directory, 'restate.toml');
        writeFileSync(
          file,
          `node-name = "node-${index + 1}"
          auto-provision = ${index === 0}
          default-num-partitions = ${PARTITIONS}
          default-replication = ${Math.floor(copies / 2) + 1}
          log-filter = "error"
          listen-mode = "tcp"
          bind-address = "${HOST}:${nodePort}"
          advertised-address = "http://${HOST}:${nodePort}"
          metadata-client.addresses = ${JSON.stringify(nodePorts.map((port) => `http://${HOST}:${port}`))}
          admin.bind-address = "${HOST}:${adminPorts[index]}"
          ingress.bind-address = "${HOST}:${ingressPort}"`,
        );
        // The variable also turns off Restate's check for a newer version.
        return ['env', 'DO_NOT_TRACK=1', program, '--config-file', file, '--base-dir', directory];
      });
      return keep(server);
    }),
  );
  const addresses = servers.map(({ address }) => address);
  return { servers, place: { addresses, adminAddress: `${HOST}:${adminPorts[0]}`, packages } };
}
