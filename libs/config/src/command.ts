import { Command, CommanderError, Help } from 'commander';
import { nearestName, suggestionText } from './nearest-name.js';
import { InformationRequested, UsageError } from './usage-error.js';
import type { UsageErrorCode } from './usage-error.js';

const CODES: Readonly<Record<string, UsageErrorCode>> = {
  'commander.unknownOption': 'unknownFlag',
  'commander.unknownCommand': 'unknownCommand',
  'commander.excessArguments': 'unexpectedArgument',
  'commander.missingArgument': 'missingValue',
  'commander.optionMissingArgument': 'missingValue',
  'commander.missingMandatoryOptionValue': 'missingOption',
  'commander.conflictingOption': 'invalidCombination',
  'commander.invalidArgument': 'invalidValue',
};

/** The minimum width, in columns, for a description next to its flag. */
const LEAST_WIDTH = 30;

/**
 * Help formatting that also wraps on narrow terminals, where commander doesn't. A description that doesn't fit next to
 * its flag goes below it.
 */
class UsageHelp extends Help {
  override formatItem(term: string, termWidth: number, description: string, helper: Help): string {
    const width = this.helpWidth ?? 80;
    if (description === '' || width - termWidth - 4 >= LEAST_WIDTH)
      return super.formatItem(term, termWidth, description, helper);
    return `  ${term}\n${helper.boxWrap(description, width - 6).replaceAll(/^/gm, ' '.repeat(6))}`;
  }

  /** Leaves out commander's own `help` command. It still works, but the help teaches only `--help`. */
  override visibleCommands(command: Command): Command[] {
    return super.visibleCommands(command).filter((it) => command.commands.includes(it));
  }

  /** Lists commands before flags, because newcomers look for commands first. Commander lists them last. */
  override formatHelp(command: Command, helper: Help): string {
    const text = super.formatHelp(command, helper);
    const firstGroup = command.commands[0]?.helpGroup() ?? '';
    const commandsAt = text.indexOf(`\n${firstGroup === '' ? 'Commands:' : firstGroup}\n`);
    if (commandsAt === -1) return text;
    const flagsAt = text.search(/\n[^\n]+:\n {2}-/);
    return text.slice(0, flagsAt) + text.slice(commandsAt) + text.slice(flagsAt, commandsAt);
  }
}

/**
 * A commander command that throws {@link UsageError} instead of printing or exiting. Its subcommands behave the same
 * way.
 */
export class UsageCommand extends Command {
  #output = '';

  constructor(name?: string) {
    super(name);
    this.exitOverride();
    this.configureOutput({ writeOut: (text) => void (this.root().#output += text), writeErr: () => undefined });
    this.configureHelp({ sortSubcommands: false, helpWidth: Math.min(120, process.stdout.columns ?? 100) });
  }

  override createCommand(name?: string): UsageCommand {
    return new UsageCommand(name);
  }

  override createHelp(): Help {
    return Object.assign(new UsageHelp(), super.createHelp(), { minWidthToWrap: LEAST_WIDTH });
  }

  /**
   * Replaces commander's error messages with a one-line {@link UsageError} that suggests the nearest name or points to
   * `--help`.
   */
  override error(message: string, options?: { readonly code?: string }): never {
    const code = CODES[options?.code ?? ''] ?? 'invalidCombination';
    const named = /'([^']*)'/.exec(message)?.[1] ?? '';
    if (code === 'unknownFlag') throw this.unknownFlag(named);
    if (code === 'unknownCommand') throw this.unknownName(named);
    if (code === 'missingValue' && options?.code === 'commander.optionMissingArgument') {
      throw new UsageError({ code, option: named }, `${named} needs a value; see ${this.path()} --help`);
    }
    if (code === 'unexpectedArgument') {
      const extra = this.args[this.registeredArguments.length] ?? '';
      const text = `unexpected argument ${JSON.stringify(extra)}; see ${this.path()} --help`;
      throw new UsageError({ code, option: extra }, text);
    }
    throw new UsageError({ code, option: named }, `${message.replace(/^error: /, '')}; see ${this.path()} --help`);
  }

  /**
   * Shows the help. Commander also calls this method, with `error` set, when a required subcommand is missing. That
   * case throws a usage error instead.
   */
  override help(context?: { error?: boolean } | ((text: string) => string)): never {
    if (typeof context === 'object' && context.error === true) throw this.commandMissing();
    return super.help(context as { error: boolean });
  }

  /** Returns the command's full name, such as `synod job show`. */
  path(): string {
    return this.parent instanceof UsageCommand ? `${this.parent.path()} ${this.name()}` : this.name();
  }

  /**
   * Parses `argv`, which excludes node and the script, and runs the action. Throws {@link UsageError} or {@link
   * InformationRequested}.
   */
  async run(argv: readonly string[]): Promise<void> {
    this.#output = '';
    try {
      await this.parseAsync([...argv], { from: 'user' });
    } catch (error) {
      throw this.translated(error);
    }
  }

  /** Like {@link run}, for commands without asynchronous actions. */
  runSync(argv: readonly string[]): void {
    this.#output = '';
    try {
      this.parse([...argv], { from: 'user' });
    } catch (error) {
      throw this.translated(error);
    }
  }

  private root(): UsageCommand {
    return this.parent instanceof UsageCommand ? this.parent.root() : this;
  }

  private translated(error: unknown): unknown {
    if (!(error instanceof CommanderError)) return error;
    if (error.exitCode === 0) return new InformationRequested(this.#output);
    return new UsageError({ code: CODES[error.code] ?? 'invalidCombination' }, error.message, { cause: error });
  }

  private commandMissing(): UsageError {
    const names = this.commands.map((command) => command.name()).join(', ');
    const text = `a command is missing: one of ${names}; see ${this.path()} --help`;
    return new UsageError({ code: 'unknownCommand' }, text);
  }

  private flags(): string[] {
    const own = this.options.flatMap((option) => (option.long === undefined || option.hidden ? [] : [option.long]));
    const above = this.parent instanceof UsageCommand ? this.parent.flags() : ['--help'];
    return [...own, ...above];
  }

  private unknownFlag(written: string): UsageError {
    const [flag = written] = written.split('=');
    const flags = this.flags();
    if (flag !== written && flags.includes(flag)) {
      const off = flags.includes(`--no-${flag.slice(2)}`) ? `; use ${flag} or --no-${flag.slice(2)}` : '';
      return new UsageError({ code: 'unexpectedArgument', option: flag }, `${flag} takes no value${off}`);
    }
    return this.unknown('unknownFlag', 'flag', flag, flags);
  }

  private unknownName(written: string): UsageError {
    const names = this.commands.flatMap((command) => [command.name(), ...command.aliases()]);
    return this.unknown('unknownCommand', 'command', written, names);
  }

  private unknown(code: UsageErrorCode, what: string, written: string, candidates: readonly string[]): UsageError {
    const suggestion = nearestName(written, candidates);
    const facts = { code, option: written, ...(suggestion === undefined ? {} : { suggestion }) };
    const help = suggestion === undefined ? `; see ${this.path()} --help` : '';
    return new UsageError(facts, `unknown ${what} ${written}${suggestionText(suggestion)}${help}`);
  }
}
