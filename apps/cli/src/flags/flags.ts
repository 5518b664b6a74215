import { checkedValue, chosenValue, UsageError, type OptionDefinition } from '@synod/config';
import type { Command } from 'commander';

/** A parser for commander that checks as the definition says. */
export function checked<Value>(flag: string, definition: OptionDefinition<Value>): (text: string) => Value {
  return (text) => checkedValue(definition, definition.decode(text), text, flag);
}

/** What a text should have been; thrown by parsers, and worded by whoever knows where the text stood. */
export class InvalidValue extends Error {}

/** A parser for commander, of one that throws {@link Unfit}. */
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

/** Collects repeated `KEY=VALUE` flags; values may hold commas and equals signs. */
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

/** Collects a flag that may be repeated or carry commas, with blanks behind them or not. */
export function words(text: string, previous: readonly string[] = []): string[] {
  return [...previous, ...text.split(',').flatMap((word) => word.trim() || [])];
}

/** Adds examples under the help of a command, each with a word on what it does. */
export function withExamples(command: Command, examples: readonly (readonly [line: string, what: string])[]): void {
  const lines = examples.map(([line, what]) => `  ${line}\n      ${what}`);
  command.addHelpText('after', `\nExamples:\n${lines.join('\n')}`);
}

/** Ids are copied from tables and mails: blanks around them are no part of them. */
export function trimIds(command: Command): void {
  for (const argument of command.registeredArguments.filter((it) => ['id', 'queue', 'token'].includes(it.name()))) {
    if (argument.variadic) argument.argParser((text: string, previous: string[] = []) => [...previous, text.trim()]);
    else argument.argParser((text) => text.trim());
  }
}

/** Choices are taken in any letter case, as those of {@link checked} are. */
export function ignoreChoiceCase({ options }: Command): void {
  for (const option of options) {
    const { argChoices, parseArg } = option;
    if (argChoices === undefined || parseArg === undefined) continue;
    option.parseArg = (text, previous) => parseArg(String(chosenValue(text, argChoices)), previous);
  }
}
