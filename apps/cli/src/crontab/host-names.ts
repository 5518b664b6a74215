import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Crontab } from './parse-crontab.js';

/** User names that are common in system crontabs and are not also program names. */
const USUAL_USERS = ['root', 'www-data', 'nobody', 'daemon', 'postgres', 'nginx', 'apache'];
/**
 * The lowest uid of regular and application users. Lower uids belong to system packages. Some of those users are named
 * like a program (`mail`, `git`), so their names don't prove that a word is a user.
 */
const FIRST_OWN_UID = 1_000;
const PROGRAM_FOLDERS = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];

/** Tells user names from program names, using this host's users and programs. */
export interface HostNames {
  /** Whether the word is certainly a user and not a program. */
  readonly isUser: (word: string) => boolean;
  /** Whether the word is certainly a program and not a user. */
  readonly isProgram: (word: string) => boolean;
}

export function hostNames(): HostNames {
  const users = passwd();
  const isFile = (word: string) =>
    /^[\w.-]+$/.test(word) &&
    PROGRAM_FOLDERS.some((folder) => statSync(join(folder, word), { throwIfNoEntry: false })?.isFile() === true);
  return {
    isUser: (word) => (USUAL_USERS.includes(word) || (users.get(word) ?? 0) >= FIRST_OWN_UID) && !isFile(word),
    isProgram: (word) => !users.has(word) && isFile(word),
  };
}

/** Reads /etc/passwd into a map from user name to uid. The map is empty if the file can't be read. */
function passwd(): ReadonlyMap<string, number> {
  try {
    const lines = readFileSync('/etc/passwd', 'utf8').split('\n');
    return new Map(lines.map((line) => line.split(':')).map(([name = '', , uid]) => [name, Number(uid)]));
  } catch {
    return new Map();
  }
}

/** Paths of system crontabs, which always have a user column. */
const SYSTEM_FILES = /^\/etc\/(?:crontab$|cron\.d\/)/;
/** Matches the comment with column headings in a stock /etc/crontab. */
const TITLES = /^#.*\suser(?:-name)?\s+command/im;

/**
 * Looks for signs that a crontab has a user column, although it was parsed as having none. Returns the evidence as text
 * for the user.
 */
export function signOfUsers(
  file: string,
  text: string,
  { entries }: Crontab,
  isUser: HostNames['isUser'],
): string | undefined {
  if (SYSTEM_FILES.test(file)) return 'it is /etc/crontab or in /etc/cron.d';
  if (TITLES.test(text)) return 'its title line has a user before the command';
  for (const { command, line } of entries) {
    const [first = '', second = ''] = command.trim().split(/\s+/);
    // Count the first word as a user only if a command follows it. In `root -l` or `root && …`, `root` must be a
    // program.
    if (isUser(first) && /^[\w/.[({"'$]/.test(second)) return `line ${line} names the user ${first}`;
  }
  return undefined;
}
