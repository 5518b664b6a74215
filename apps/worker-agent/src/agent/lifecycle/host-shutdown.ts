import { spawnSync } from 'node:child_process';

/** Whether systemd is shutting this host down. False on a host without systemd, and if systemd doesn't answer. */
export function isHostStopping(): boolean {
  return spawnSync('systemctl', ['is-system-running'], { encoding: 'utf8', timeout: 2_000 }).stdout === 'stopping\n';
}
