import { isDeepStrictEqual } from 'node:util';
import type { Command, Option } from 'commander';

/**
 * Makes the command warn of a flag that is given several times, if only its last value counts. The command still runs,
 * because scripts append a flag to override an earlier one. The warning has no values, which may be secret.
 */
export function warnOfRepeatedFlags(command: Command, note: (line: string) => void): void {
  for (const option of command.options.filter(({ required, optional }) => required || optional)) {
    const texts: (string | null)[] = [];
    command.on(`option:${option.name()}`, (text: string | null) => texts.push(text));
    command.hook('preAction', () => {
      if (texts.length < 2 || !isLastAlone(option, command.getOptionValue(option.attributeName()), texts.at(-1)))
        return;
      note(`warning: --${option.name()} is given ${texts.length} times, and only the last one counts`);
    });
  }
}

/** Whether the flag's value is what its last text would give alone. A flag that collects has a list or a mapping. */
function isLastAlone({ parseArg, defaultValue }: Option, value: unknown, lastText: string | null = null): boolean {
  if (typeof value !== 'object' || parseArg === undefined || lastText === null) return true;
  return isDeepStrictEqual(value, parseArg<unknown>(lastText, defaultValue));
}
