import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { GuardError, isShortage } from './errors.js';

export interface HostUser {
  readonly uid: number;
  readonly gid: number;
  readonly name: string;
  readonly home: string;
}

/** Runs a program and returns its stdout. Throws if the program fails. */
type RunTool = (tool: string, args: readonly string[]) => Promise<string>;

const run = promisify(execFile);
const runOnHost: RunTool = async (tool, args) => (await run(tool, args)).stdout;

/**
 * Looks up a user by name or uid. It tries /etc/passwd first, then `getent` (which asks LDAP or sssd), and finally `id`
 * (which gives no home directory). An agent that doesn't run as root can't switch users, so it accepts only its own
 * user.
 */
export async function findUser(user: string, ownUid = process.getuid?.(), runTool = runOnHost): Promise<HostUser> {
  const found = inPasswd(user) ?? (await byGetent(user, runTool)) ?? (await byId(user, runTool));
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

async function byGetent(user: string, runTool: RunTool): Promise<HostUser | undefined> {
  try {
    // Don't compare the returned name with `user`: a directory service such as LDAP may add a domain to it.
    return fromPasswd(await runTool('getent', ['--', 'passwd', user]));
  } catch (error) {
    return unknown(error);
  }
}

async function byId(user: string, runTool: RunTool): Promise<HostUser | undefined> {
  try {
    const [uid, gid] = await Promise.all(['-u', '-g'].map((flag) => runTool('id', [flag, '--', user])));
    return { name: user, uid: Number(uid), gid: Number(gid), home: '/' };
  } catch (error) {
    return unknown(error);
  }
}

/**
 * Handles an error from a user lookup. A missing tool or an unknown name means "user not found". An error from a
 * shortage of system resources is rethrown, because the user may well exist.
 */
function unknown(error: unknown): undefined {
  if (isShortage(error)) throw error;
}
