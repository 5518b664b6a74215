import { NOT_EXECUTABLE } from '../execution/executable.js';
import { refusal } from './errors.js';

/** The engines read a file of variables with a buffer of 64 KiB for each line. */
const MAX_LINE_BYTES = 60 * 1024;
const SHELL_NAME = /^[A-Za-z_]\w*$/;
/** Names that no engine, library or loader reads. */
const OWN_NAME = /^SYNOD_\w+$/;

export interface ContainerVariables {
  /** The content of the client's `--env-file`. */
  readonly file: string;
  /** Variables for the client's environment, which it copies into the container. All names start with `SYNOD_`. */
  readonly carried: Readonly<Record<string, string>>;
  /** Shell commands that must run in the container before the job's command, to give variables their real names. */
  readonly prelude: readonly string[];
}

/**
 * Decides how each variable gets into a container. No value may be an argument, because every user of the host can read
 * those. No name that a job chose may be in the client's environment, where `DOCKER_HOST` or `LD_PRELOAD` would
 * configure the client. So variables go into a file. A value that doesn't fit on one line of that file is carried
 * through the client's environment under a harmless name. Throws `containerRefused`.
 */
export function containerVariables(variables: Readonly<Record<string, string>>): ContainerVariables {
  const lines: string[] = [];
  const carried: Record<string, string> = {};
  const prelude: string[] = [];
  for (const [name, value] of Object.entries(variables)) {
    const entry = `${name}=${value}`;
    if (/^[#\uFEFF]|\s/.test(name)) throw unusable(name);
    if (!/[\r\n]/.test(value) && Buffer.byteLength(entry) <= MAX_LINE_BYTES) {
      lines.push(`${entry}\n`);
    } else if (OWN_NAME.test(name)) {
      carried[name] = value;
    } else {
      if (!SHELL_NAME.test(name)) throw unusable(name);
      const carrier = `SYNOD_ENV_${prelude.length}`;
      carried[carrier] = entry;
      prelude.push(`export "$${carrier}"; unset ${carrier}`);
    }
  }
  return { file: lines.join(''), carried, prelude };
}

function unusable(name: string): Error {
  const message = `a container can't be given the variable ${JSON.stringify(name)}: name it with letters, digits and "_"`;
  return refusal(message, NOT_EXECUTABLE);
}
