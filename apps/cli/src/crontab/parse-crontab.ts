/** One job line of a crontab, with the variables that were set above it. */
export interface CrontabEntry {
  /** The line number, starting at 1. */
  readonly line: number;
  /** When the job runs: five cron time fields, or a macro such as `@daily`. */
  readonly expression: string;
  /** The value of the user column. Undefined if the crontab has no such column. */
  readonly user: string | undefined;
  /** The shell command, with `\%` unescaped to `%` and `\\` to `\`. */
  readonly command: string;
  /**
   * The command's standard input: the text after the line's first `%`, with each later `%` turned into a newline.
   * Undefined if the line has no `%`.
   */
  readonly stdin: string | undefined;
  /** The environment variables that the crontab sets above this line, including MAILTO and CRON_TZ. */
  readonly settings: Readonly<Record<string, string>>;
}

export interface CrontabProblem {
  readonly line: number;
  readonly message: string;
  /** The text of the line that couldn't be parsed, without the standard input that follows a `%`. */
  readonly text?: string;
}

export interface Crontab {
  readonly entries: readonly CrontabEntry[];
  readonly problems: readonly CrontabProblem[];
}

export interface CrontabForm {
  /** Whether the file has a user column, like /etc/crontab. */
  readonly system: boolean;
  /** Whether a word is the name of a program on this host. */
  readonly isProgram?: (word: string) => boolean;
}

const SETTING = /^(?:([^\s="']+)|"([^"=]+)"|'([^'=]+)')\s*=\s*(.*)$/;
const FIELDS = 5;

/**
 * Parses a crontab according to Debian's crontab(5). Lines that can't be imported are returned in `problems`. The five
 * time fields are not fully validated here: only syntax from other schedulers, such as `15W`, is rejected.
 */
export function parseCrontab(text: string, form: CrontabForm): Crontab {
  const entries: CrontabEntry[] = [];
  const problems: CrontabProblem[] = [];
  let settings: Readonly<Record<string, string>> = {};
  for (const [at, raw] of text.split(/\r?\n/).entries()) {
    // Keep trailing whitespace: it is part of the command or of its standard input.
    const line = raw.trimStart();
    if (line === '' || line.startsWith('#')) continue;
    const setting = SETTING.exec(line);
    if (setting !== null) {
      const [, plain, double, single, value = ''] = setting;
      settings = { ...settings, [plain ?? double ?? single ?? '']: unquoted(value) };
      continue;
    }
    // In cronie, a leading dash keeps the job's starts out of the syslog.
    const found = jobLine(line.replace(/^-(?=[\d*@])/, ''), form);
    if (typeof found === 'string') problems.push({ line: at + 1, message: found, text: splitAtPercent(line).command });
    else entries.push({ line: at + 1, settings, ...found });
  }
  return { entries, problems };
}

function unquoted(value: string): string {
  const text = value.trim();
  const quote = text[0];
  const isQuoted = text.length >= 2 && (quote === '"' || quote === "'") && text.endsWith(quote);
  return isQuoted ? text.slice(1, -1) : text;
}

/**
 * Patterns that detect a crontab line with six time fields instead of five. They match a word such as `*`, `1-5` or
 * `mon-fri` in the place of the user or command. A single day name such as `sat` isn't treated as a time field, because
 * it could be the name of a program.
 */
const DAY = '(?:sun|mon|tue|wed|thu|fri|sat)';
const TIMES = `(?:[*?]|\\d{1,2}|${DAY})(?:[-/](?:\\d{1,2}|${DAY}))*`;
const SIXTH_FIELD = new RegExp(`^(?!${DAY}$)${TIMES}(?:,${TIMES})*$`, 'i');
/** Matches syntax of other schedulers that cron lacks: `15W`, `L`, `5#2`, `5L` and `?`. */
const FOREIGN = /[#?]|(?:^|,)(?:\d*l|\d+w|lw)(?:,|$)/i;
/** Matches the options before a command that concern only cron's own mail and log: cronie's `-n`, and the BSDs' `-q`. */
const REPORTING_OPTIONS = /^(?:-[nq]+\s+)+/;
const USER_NAME = /^[a-z_][a-z0-9_.-]*\$?$/i;

/** Parses a job line. Returns an error message if the line is invalid. */
function jobLine(
  line: string,
  { system, isProgram = () => false }: CrontabForm,
): Omit<CrontabEntry, 'line' | 'settings'> | string {
  const isMacro = line.startsWith('@');
  const columns = (isMacro ? 1 : FIELDS) + (system ? 1 : 0);
  const match = new RegExp(`^((?:\\S+\\s+){${columns}})(.*)$`, 's').exec(line);
  if (match === null || match[2]?.trim() === '') {
    const wanted = isMacro ? 'a macro' : 'five fields';
    return `is no setting and no job: a job has ${wanted}${system ? ', a user' : ''} and a command`;
  }
  const [, head = '', rest = ''] = match;
  const words = head.trim().split(/\s+/);
  const [sixth = ''] = isMacro ? [] : line.split(/\s+/).slice(FIELDS);
  if (SIXTH_FIELD.test(sixth)) return 'has six fields, and cron knows five: make it with synod schedule create --cron';
  const user = system ? words.pop() : undefined;
  const expression = words.join(' ');
  if (expression.toLowerCase() === '@reboot') {
    return '@reboot: a cluster has no reboot; let the host start it (systemd), or submit it as a job';
  }
  const foreign = isMacro ? undefined : words.find((word) => FOREIGN.test(word));
  if (foreign !== undefined)
    return `"${foreign}" is nothing that cron knows: make it with synod schedule create --cron`;
  if (user !== undefined && (!USER_NAME.test(user) || isProgram(user)))
    return `"${user}" stands where the user should: leave --system out for a crontab without users`;
  const { command, stdin } = splitAtPercent(rest.replace(REPORTING_OPTIONS, ''));
  if (command.trim() === '') return 'has no command: write one after the times';
  const [option] = /^-\S*/.exec(command) ?? [];
  if (option === '-s') return 'has the option -s: remove it, and import the line with --overlap skip';
  if (option !== undefined) return `has ${option} where its command should start: remove that option`;
  return { expression, user, command, stdin };
}

/**
 * Splits a crontab command into the shell command and its standard input. The first `%` ends the command, and each
 * later `%` becomes a newline. `\%` is a literal `%`. In the command part, `\\` is a literal backslash. These rules
 * come from cron's source (do_command.c), because crontab(5) documents only some of them.
 */
function splitAtPercent(text: string): { readonly command: string; readonly stdin: string | undefined } {
  const end = /^(?:[^%\\]|\\.)*\\?/s.exec(text)?.[0].length ?? 0;
  const command = text.slice(0, end).replaceAll(/\\([%\\])/g, '$1');
  const input = text.slice(end + 1);
  if (input === '') return { command, stdin: undefined };
  const stdin = input.replaceAll(/\\?%/g, (mark) => (mark === '%' ? '\n' : '%'));
  return { command, stdin: stdin.endsWith('\n') ? stdin : `${stdin}\n` };
}
