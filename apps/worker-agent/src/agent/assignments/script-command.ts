import { isAbsolute } from 'node:path';
import { allowedPath, findExecutable, NOT_EXECUTABLE, NOT_FOUND } from '../../shared/execution/executable.js';
import type { StartOrder } from '../../shared/protocol/guard-protocol.js';
import { behindEnv, interpreterOf, normalizeScript } from '../../shared/execution/interpreter.js';
import type { Interpreter } from '../../shared/execution/interpreter.js';

/** Why a script can't start on this host, with the exit status that a shell would give. */
export interface ScriptRefusal {
  readonly exitCode: number;
  readonly message: string;
}

const LAUNCHER = '/bin/sh';
/** The script is saved beside the result file, in a directory that is private to the attempt and its user. */
const SCRIPT_FILE = '"${SYNOD_RESULT%/*}/script"';

/**
 * Turns the request to start a script into a request to start an ordinary command. The command is a shell that saves the
 * script to a file and then execs the interpreter. Because the script is a file, standard input is free for the job's
 * `stdin`. Because the interpreter reads the file, `noexec` mounts don't matter.
 */
export function scriptCommand(request: StartOrder, script: string): StartOrder | ScriptRefusal {
  const text = normalizeScript(script);
  const interpreter = checkedInterpreter(interpreterOf(text), request);
  if ('exitCode' in interpreter) return interpreter;
  const beforeFile = [interpreter.program, ...interpreter.args];
  return {
    ...request,
    command: LAUNCHER,
    args: ['-c', launcherScript(beforeFile.length, request.args.length), 'synod', text, ...beforeFile, ...request.args],
    // The interpreter has been checked here. The guard still needs a list, to refuse `LD_*` variables.
    ...(request.allowCommands === undefined ? {} : { allowCommands: [LAUNCHER] }),
  };
}

/** Builds the launcher. Its first argument is the script, followed by the words before and after the script's path. */
function launcherScript(wordsBefore: number, wordsAfter: number): string {
  const words = Array.from({ length: wordsBefore + wordsAfter }, (_, index) => `"\${${index + 2}}"`);
  words.splice(wordsBefore, 0, SCRIPT_FILE);
  return `printf %s "$1" > ${SCRIPT_FILE} || exit ${NOT_EXECUTABLE}\nexec ${words.join(' ')}`;
}

function checkedInterpreter(interpreter: Interpreter, request: StartOrder): Interpreter | ScriptRefusal {
  if (request.allowCommands !== undefined) return allowedInterpreter(interpreter, request, request.allowCommands);
  // Other names are looked up when the script starts, with the job's complete environment.
  const isMissing = isAbsolute(interpreter.program) && findExecutable(interpreter.program) === undefined;
  return isMissing ? notFound(interpreter) : interpreter;
}

/** Applies `--allow-commands`. The result has an absolute path, so the file that was checked is the file that runs. */
function allowedInterpreter(
  named: Interpreter,
  { env, cwd }: StartOrder,
  allowed: readonly string[],
): Interpreter | ScriptRefusal {
  const interpreter = behindEnv(named);
  if (interpreter === undefined) {
    const message =
      'this host allows some commands only, and so no options, variables or quotes after env in a #! line: name the interpreter directly';
    return { exitCode: NOT_EXECUTABLE, message };
  }
  const file = findExecutable(interpreter.program, env['PATH'] ?? process.env.PATH, cwd || '/');
  if (file === undefined) return notFound(interpreter);
  const program = allowedPath(file, allowed);
  if (program !== undefined) return { program, args: interpreter.args };
  const message = `this host does not allow the script's interpreter ${file}; allowed are: ${allowed.join(', ')}`;
  return { exitCode: NOT_EXECUTABLE, message };
}

function notFound({ program }: Interpreter): ScriptRefusal {
  return { exitCode: NOT_FOUND, message: `the script's interpreter ${program} is not on this host` };
}
