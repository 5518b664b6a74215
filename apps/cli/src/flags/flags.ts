import { checkedValue, matchChoice, UsageError, type OptionDefinition } from '@synod/config';
import { InvalidValue } from '@synod/job-file';
import { InvalidArgumentError, type Command } from 'commander';

/** Creates a commander argument parser that validates the value against an option definition. */
export function checked<Value>(flag: string, definition: OptionDefinition<Value>): (text: string) => Value {
  return (text) => checkedValue(definition, definition.decode(text), text, flag);
}

/** Wraps a value parser for commander, turning {@link InvalidValue} into a usage error that names the flag. */
export function flagParser<Value>(flag: string, parse: (text: string) => Value): (text: string) => Value {
  return (text) => {
    try {
      return parse(text);
    } catch (error) {
      if (!(error instanceof InvalidValue)) throw error;
      const shown = JSON.stringify(text.slice(0, 80));
      throw new UsageError({ code: 'invalidValue', option: flag }, `${flag} must be ${error.message}, not ${shown}`);
    }
  };
}

/** Creates a parser that collects repeated `KEY=VALUE` flags. Values may contain commas and equals signs. */
export function keyValue(flag: string): (text: string, previous?: Record<string, string>) => Record<string, string> {
  return (text, previous = {}) => {
    const at = text.indexOf('=');
    if (at < 1)
      throw new UsageError(
        { code: 'invalidValue', option: flag },
        `${flag} takes KEY=VALUE, not ${JSON.stringify(text.slice(0, 80))}`,
      );
    return { ...previous, [text.slice(0, at)]: text.slice(at + 1) };
  };
}

/** Collects the values of a flag that may be repeated or comma-separated. Spaces around the values are dropped. */
export function words(text: string, previous: readonly string[] = []): string[] {
  return [...previous, ...text.split(',').flatMap((word) => word.trim() || [])];
}

/** Appends examples to a command's help, each with a short explanation. */
export function withExamples(command: Command, examples: readonly (readonly [line: string, what: string])[]): void {
  command.addHelpText('after', () => {
    const help = command.createHelp();
    // Only the explanation is wrapped, so that the command line can be copied.
    const explain = (what: string): string =>
      help.boxWrap(what, (help.helpWidth ?? 80) - 6).replaceAll(/^/gm, '      ');
    return `\nExamples:\n${examples.map(([line, what]) => `  ${line}\n${explain(what)}`).join('\n')}`;
  });
}

/** Trims whitespace from id, queue, limit and token arguments, because users paste them from tables and emails. */
export function trimIds(command: Command): void {
  for (const argument of command.registeredArguments.filter((it) =>
    ['id', 'queue', 'limit', 'token'].includes(it.name()),
  )) {
    if (argument.variadic) argument.argParser((text: string, previous: string[] = []) => [...previous, text.trim()]);
    else argument.argParser((text) => text.trim());
  }
}

/**
 * Makes the command's options that have a fixed list of choices accept their values in upper or lower case. Options
 * that are validated by {@link checked} already do.
 */
export function ignoreChoiceCase({ options }: Command): void {
  for (const option of options) {
    const { argChoices, parseArg } = option;
    if (argChoices === undefined || parseArg === undefined) continue;
    option.parseArg = (text, previous) => parseArg(String(matchChoice(text, argChoices)), previous);
  }
}

/** Refuses an empty key, which usually comes from an unset shell variable. */
export function parseKey(text: string): string {
  if (text === '') throw new InvalidArgumentError('Give a key, or leave the flag out.');
  return text;
}
