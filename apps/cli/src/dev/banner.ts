import { consoleLink } from '../connection/local-cluster.js';
import type { DevCluster } from './dev-cluster.js';

const DEFAULT_ADDRESSES = '127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403';

/** What `synod dev` prints once its cluster is ready. Scripts wait for the last line. */
export function banner(cluster: DevCluster, data: string, demoFolder: string | undefined): string {
  const { processes, consoleToken } = cluster;
  const idWidth = Math.max(...processes.map(({ id }) => id.length));
  const addressWidth = Math.max(...processes.map(({ address }) => address.length));
  const processLines = processes.map(({ role, id, address, httpAddress }) => {
    const http = httpAddress === undefined ? '' : `http://${httpAddress}`;
    return `${role.padEnd(12)}  ${id.padEnd(idWidth)}  ${address.padEnd(addressWidth)}  ${http}`.trimEnd();
  });
  const addresses = cluster.addresses.join(',');
  const addressFlag = addresses === DEFAULT_ADDRESSES ? '' : `--address ${addresses} `;
  const httpAddress = processes.find(({ role }) => role === 'coordinator')?.httpAddress ?? '';
  const lines = [
    ...processLines,
    `data and logs in ${data}`,
    ...(demoFolder === undefined ? [] : [`the demo's job files: ${demoFolder}`]),
    `the console: ${consoleLink(httpAddress, consoleToken)}`,
    `the HTTP API, to read and to try: http://${httpAddress}/docs`,
    ...(consoleToken === undefined ? ['the cluster is open: any user of this machine can run commands on it'] : []),
    `try: npx --no-install synod run ${addressFlag}-- echo hello`,
  ];
  return `${lines.map((line) => `  ${line}\n`).join('')}ready\n`;
}
