import type { UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';

export function addSchemaCommand(root: UsageCommand, session: CliSession): void {
  const command = root
    .command('schema')
    .summary('print the JSON Schema of job files, for editors')
    .description(
      'Prints the JSON Schema that gives editors completion, descriptions and errors for job files. Save it, and ' +
        'begin each YAML job file with the line "# yaml-language-server: $schema=synod.schema.json". In a JSON job ' +
        'file, name it in the key "$schema".',
    );
  withExamples(command, [['synod schema > synod.schema.json', 'save the schema beside your job files']]);
  command.action(async () => {
    // The schema is built on demand, so that other commands start without it.
    const { schemaText } = await import('../../job-file/schema-text.js');
    await session.print(schemaText());
  });
}
