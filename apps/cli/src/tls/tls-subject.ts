import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { isHostName, isIdentityName, isServerRole, type Identity, type ProcessRole } from '@synod/base';
import { UsageError } from '@synod/config';

/** The identity in a certificate, and the host names and addresses that the certificate is valid for. */
export interface Subject extends Identity {
  readonly hosts: readonly string[];
}

/** Added to every server certificate, so that local clients can connect by these names. */
const LOCAL_HOSTS = ['localhost', '127.0.0.1', '::1'];
/**
 * For each role, the prefix that is added to the host name to form the default process id. Ids must be unique across
 * roles, and the prefix keeps them so when one host runs several roles.
 */
const NAME_PREFIXES = { coordinator: 'c-', registry: 'r-', agent: '', client: '' } as const;
export const NAME_HELP =
  "the process's --id (default: this host's short name, prefixed with c- for a coordinator or r- for a " + 'registry)';
const NAME_TEXT = 'up to 128 letters, digits, dots, dashes and underscores';

/** Validates `--name` and `--host`, and builds the certificate's subject. @throws UsageError */
export function checkedSubject(role: ProcessRole, name: string, hosts: readonly string[] = []): Subject {
  if (!isIdentityName({ role, name })) throw invalidOption('--name', `--name takes ${NAME_TEXT}, not ${shown(name)}`);
  if (name === 'ca')
    throw invalidOption('--name', 'ca.pem and ca.key are the files of the authority: give another --name');
  const serves = isServerRole(role);
  if (serves && hosts.length === 0)
    throw invalidOption(
      '--host',
      `a ${role} accepts connections: give --host with the names and addresses of its host`,
    );
  const wrong = hosts.find((it) => isIP(it) === 0 && !isHostName(it));
  if (wrong !== undefined)
    throw invalidOption('--host', `--host takes names and IP addresses without a port, not ${shown(wrong)}`);
  return { role, name, hosts: serves ? [...new Set([...hosts, ...LOCAL_HOSTS])] : hosts };
}

/** Like {@link checkedSubject}, but the name and hosts default to this machine's host name. */
export function subjectHere(role: ProcessRole, name?: string, hosts?: readonly string[]): Subject {
  const [short = ''] = hostname().toLowerCase().split('.');
  return checkedSubject(role, name ?? NAME_PREFIXES[role] + short, hosts ?? (isServerRole(role) ? [hostname()] : []));
}

function invalidOption(flag: string, message: string): UsageError {
  return new UsageError({ code: 'invalidValue', option: flag }, message);
}

function shown(text: string): string {
  return JSON.stringify(text.slice(0, 80));
}
