import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { HOST, PeerServer } from '../peers/servers.js';

export function isTemporalInstalled(): boolean {
  return spawnSync('temporal', ['--version']).status === 0;
}

/** Starts Temporal's development server, which keeps one copy of its data in an SQLite file. */
export function startTemporal(): Promise<PeerServer> {
  return PeerServer.start('', 'SIGKILL', (directory, port) => {
    const command = [
      'env',
      `HOME=${directory}`,
      'temporal',
      'server',
      'start-dev',
      '--headless',
      '--log-level',
      'error',
    ];
    return [...command, '--ip', HOST, '--port', port, '--db-filename', join(directory, 'temporal.db')];
  });
}
