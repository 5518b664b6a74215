// Generates the CLI reference page: the help of every command, as `synod COMMAND --help-all` prints it at 100 columns.

/**
 * Returns the page's Markdown. `buildCommands` builds the CLI, whose commands throw `InformationRequested` with their
 * help text.
 */
export async function cliPage({ buildCommands, InformationRequested }) {
  const io = {
    stdout: { columns: 100, write: () => true },
    stderr: { write: () => true },
    stdin: [],
    env: {},
    onInterrupt: () => () => undefined,
    onBrokenPipe: () => () => undefined,
  };
  const helpOf = async (path) => {
    const { root } = buildCommands(io);
    for (const command of commandsBelow(root)) {
      // The global options are listed only once, under `synod`.
      command.configureHelp({ ...command.configureHelp(), showGlobalOptions: false });
    }
    try {
      await root.run([...path, '--help-all']);
    } catch (error) {
      if (error instanceof InformationRequested) return error.output.trimEnd();
      throw error;
    }
    throw new Error(`synod ${path.join(' ')} --help-all printed nothing`);
  };
  const sections = [];
  for (const command of commandsBelow(buildCommands(io).root)) {
    const path = command.path().split(' ').slice(1);
    sections.push(`## ${command.path()}\n\n\`\`\`text\n${await helpOf(path)}\n\`\`\`\n`);
  }
  return `<!-- Written by \`npm run reference\` from the commands themselves. Change those, not this page. -->

# Commands

All commands of \`synod\`, as \`--help-all\` prints them. The flags of all commands stand under the first; each is also a variable and a key of the YAML file of \`--config\`,
see [configuration](configuration.md#synod). [Job files](job-files.md) have their own page. Exit statuses and output for programs are in [the README of the command
line](../../apps/cli/README.md).

${sections.join('\n')}`;
}

/** Returns a command and all its descendants in help order, each parent before its subcommands. */
function commandsBelow(command) {
  return [command, ...command.commands.flatMap((child) => commandsBelow(child))];
}
