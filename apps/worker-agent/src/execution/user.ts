import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { GuardError, isShortage } from '../guard/errors.js';

export interface HostUser {
  readonly uid: number;
  readonly gid: number;
  readonly name: string;
  readonly home: string;
}

/** Runs a tool of the host and gives what it prints; throws when it fails. */
type Ask = (tool: string, args: readonly string[]) => Promise<string>;

const run = promisify(execFile);
const askHost: Ask = async (tool, args) => (await run(tool, args)).stdout;

/**
 * Looks in /etc/passwd first, then asks the host's directory service (LDAP, sssd) through `getent`, or through `id`, which doesn't know
 * the home. Numbers are taken as uids. An agent that isn't root finds nobody but the user that it runs as.
 */
export async function findUser(user: string, ownUid = process.getuid?.(), ask = askHost): Promise<HostUser> {
  const found = inPasswd(user) ?? (await byGetent(user, ask)) ?? (await byId(user, ask));
  if (ownUid !== 0 && (found === undefined || found.uid !== ownUid)) {
    throw new GuardError(
      { code: 'userForbidden', user },
      `only an agent that runs as root can run a job as user '${user}'; start the agent as root or leave the user out`,
    );
  }
  if (found === undefined)
    throw new GuardError({ code: 'userUnknown', user }, `there is no user '${user}' on this host`);
  return found;
}

function inPasswd(user: string): HostUser | undefined {
  const users = readFileSync('/etc/passwd', 'utf8').split('\n').map(fromPasswd);
  return users.find((it) => it.name === user || String(it.uid) === user);
}

function fromPasswd(line: string): HostUser {
  const [name = '', , uid, gid, , home = '/'] = line.split(':');
  return { name, uid: Number(uid), gid: Number(gid), home };
}

async function byGetent(user: string, ask: Ask): Promise<HostUser | undefined> {
  try {
    // It may have a longer name there, such as with its domain.
    return fromPasswd(await ask('getent', ['--', 'passwd', user]));
  } catch (error) {
    return unknown(error);
  }
}

async function byId(user: string, ask: Ask): Promise<HostUser | undefined> {
  try {
    const [uid, gid] = await Promise.all(['-u', '-g'].map((flag) => ask('id', [flag, '--', user])));
    return { name: user, uid: Number(uid), gid: Number(gid), home: '/' };
  } catch (error) {
    return unknown(error);
  }
}

/** The tool isn't there, or knows nobody of that name. One that could not be started says nothing of the user. */
function unknown(error: unknown): undefined {
  if (isShortage(error)) throw error;
}
