import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Crontab } from './parse-crontab.js';

/** User names that are common in system crontabs and are not also program names. */
const USUAL_USERS = ['root', 'www-data', 'nobody', 'daemon', 'postgres', 'nginx', 'apache'];
/**
 * The lowest uid of regular and application users. Lower uids belong to system accounts, which are often named like a
 * program (`mail`, `git`). So a word in a crontab line isn't taken for a user name just because a system account has
 * that name.
 */
const FIRST_OWN_UID = 1_000;
const PROGRAM_FOLDERS = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];

/** Tells user names from program names, using this host's users and programs. */
export interface HostNames {
  /** Returns true if a word of a crontab line is certainly a user name, not a program name. */
  readonly isUser: (word: string) => boolean;
  /** Returns true if a word of a crontab line is certainly a program name, not a user name. */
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
 * Detects a crontab that was parsed without a user column but seems to have one. Returns a description of the evidence,
 * or undefined if there is none.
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
    // Treat the line's first word as a user name only if the second word could start a command. In `root -l` or `root
    // && …` it can't, so there `root` must be the name of a program.
    if (isUser(first) && /^[\w/.[({"'$]/.test(second)) return `line ${line} names the user ${first}`;
  }
  return undefined;
}
