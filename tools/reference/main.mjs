// npm run reference: generates docs/reference/configuration.md from the programs' options, docs/reference/cli.md from
// the CLI's commands, docs/reference/limits.md and defaults.md from the constants that ./limits names,
// docs/reference/errors.md from the declarations of error codes, docs/internals/life-cycle.md from the table of
// transitions, and docs/reference/job-file.schema.json, which `synod schema` prints. It also generates the list of the
// options' variables, which an agent withholds from its jobs.
//   --check   write nothing, and exit with status 1 if a page is out of date
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { cliPage } from './cli-page.mjs';
import { errorsPage } from './errors-page.mjs';
import { formatted } from '../lib/formatted.mjs';
import { lifeCyclePage } from './life-cycle-page.mjs';
import { loadSource } from '../lib/load-source.mjs';
import { fileOfOption } from './option-files.mjs';
import { ROOT } from '../lib/workspace.mjs';
import { defaultsPage, limitsPage } from './limits/page.mjs';

/**
 * The source of a module that exports each program's option definitions. For the CLI it exports only the global
 * options, because the options of each command are documented from the CLI's help.
 */
const ENTRY = `
export { COORDINATOR_OPTIONS as coordinator } from './apps/coordinator/src/options.ts';
export { agentOptions as workerAgent } from './apps/worker-agent/src/agent/config/options.ts';
export { launcherOptions as launcher } from './apps/worker-agent/src/launcher/options.ts';
export { REGISTRY_OPTIONS as registry } from './apps/registry/src/options.ts';
export { GLOBAL_OPTIONS } from './apps/cli/src/session/session.ts';
export { buildCommands } from './apps/cli/src/bootstrap.ts';
export { JOB_FILE_SCHEMA } from './libs/job-file/src/schema.ts';
export { InformationRequested } from './libs/config/src/index.ts';
export { listOptions } from './libs/config/src/list-options.ts';
`;

const { coordinator, workerAgent, launcher, registry, GLOBAL_OPTIONS, JOB_FILE_SCHEMA, listOptions, ...commands } =
  await loadSource(ENTRY);
const cli = {
  name: 'synod',
  summary: 'The command line: options of every command. Those of each command are in [commands](cli.md).',
  list: () => listOptions(GLOBAL_OPTIONS),
};
await put('docs/reference/configuration.md', page([coordinator, workerAgent, launcher, registry, cli]));
await put('docs/reference/cli.md', await cliPage(commands));
await put('docs/reference/limits.md', await limitsPage());
await put('docs/reference/defaults.md', await defaultsPage());
await put('docs/reference/errors.md', await errorsPage());
await put('docs/internals/life-cycle.md', lifeCyclePage());
await put('docs/reference/job-file.schema.json', JSON.stringify(JOB_FILE_SCHEMA, null, 2));
await put('apps/worker-agent/src/shared/execution/option-variables.ts', variablesModule([coordinator, workerAgent]));

async function put(name, content) {
  const path = join(ROOT, name);
  const text = await formatted(path, content);
  if (!process.argv.includes('--check')) writeFileSync(path, text);
  else if (!existsSync(path) || readFileSync(path, 'utf8') !== text) {
    process.stderr.write(`${name} is out of date: run npm run reference\n`);
    process.exitCode = 1;
  }
}

function variablesModule(programs) {
  const variables = new Set(programs.flatMap(({ list }) => list()).map(({ variable }) => variable));
  return `// Written by \`npm run reference\` from the options of the programs. Change those, not this file.

/** The environment variable of each option of a coordinator or an agent. */
export const OPTION_VARIABLES: ReadonlySet<string> = new Set(${JSON.stringify([...variables].sort())});
`;
}

function page(programs) {
  return `<!-- Written by \`npm run reference\` from the options of the programs. Change those, not this page. -->

# Configuration

Every option is a flag, an environment variable, and a key of the YAML file that \`--config\` names (the flag without its dashes), in this order of strength;
below them is the default. Durations are \`250ms\`, \`30s\`, \`10m\`, \`2h\`, \`1d\`. An unknown flag or key, a value out of its range, and a combination that makes
no sense end the program with status 2 and one line that says what is wrong.

${programs.map(section).join('\n')}`;
}

function section({ name, summary, list }) {
  const groups = groupBy(list());
  const tables = [...groups].map(([group, options]) => `### ${name}: ${group}\n\n${table(name, options)}`);
  return `## ${name}\n\n${summary}\n\n${tables.join('\n')}`;
}

/** Groups options by their `group`. Node 20 has no Map.groupBy. */
function groupBy(options) {
  const groups = new Map();
  for (const option of options) groups.set(option.group, [...(groups.get(option.group) ?? []), option]);
  return groups;
}

function table(program, options) {
  const rows = options.map(({ name, valueName, variable, summary, unit, defaultText, range }) => {
    const flag = valueName === '' ? `--${name}` : `--${name} <${valueName}>`;
    const file = fileOfOption(program, summary);
    const link = `[${basename(file)}](../../${file})`;
    return [`\`${flag}\``, `\`${variable}\``, defaultOf(defaultText, valueName, unit), range, summary, link]
      .map((cell) => cell.replaceAll('|', '\\|'))
      .join(' | ');
  });
  return [
    '| flag | variable | default | range | | defined in |',
    '|---|---|---|---|---|---|',
    ...rows.map((row) => `| ${row} |`),
    '',
  ].join('\n');
}

function defaultOf(text, valueName, unit) {
  if (text === 'required') return '**required**';
  // A default value that contains spaces is prose, so it isn't formatted as code. For other values, append the option's
  // unit. Durations and sizes don't need that, because their values already include a unit.
  if (text.includes(' ')) return text;
  return [text === '' ? '' : `\`${text}\``, ['duration', 'size'].includes(valueName) ? '' : unit]
    .filter((it) => it !== '')
    .join(' ');
}
