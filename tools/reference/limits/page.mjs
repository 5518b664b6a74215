// Builds docs/reference/limits.md and defaults.md. A section has a title and rows. A row is a description, followed by the figures and
// texts that make up its value.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadSource } from '../../lib/load-source.mjs';
import { ROOT } from '../../lib/workspace.mjs';
import { CLUSTER } from './cluster.mjs';
import { COMMANDS } from './commands.mjs';
import { DEFAULTS } from './defaults.mjs';
import { JOBS } from './jobs.mjs';
import { PYTHON } from './python.mjs';
import { SCHEDULES } from './schedules.mjs';
import { STORAGE } from './storage.mjs';
import { WORKERS } from './workers.mjs';
import { WORKFLOWS } from './workflows.mjs';

const SECTIONS = [...JOBS, ...SCHEDULES, ...WORKFLOWS, ...COMMANDS, ...WORKERS, ...PYTHON, ...STORAGE, ...CLUSTER];

const HEADER = '<!-- Written by `npm run reference` from tools/reference/limits and the constants that it names. -->';

export async function limitsPage() {
  return `${HEADER}

# Limits

These figures come from the constants in the source. A request beyond a limit is refused with its cause, unless the row says otherwise.
[Configuration](configuration.md) has the limits that you can change, and [Defaults](defaults.md) the values that apply if you give none.

${await tables(SECTIONS, 'Limit')}`;
}

export async function defaultsPage() {
  return `${HEADER}

# Defaults

These values apply if a job, a schedule or a library's option leaves them out. [Configuration](configuration.md) has the defaults of the programs' flags.

${await tables(DEFAULTS, 'Default')}`;
}

async function tables(sections, heading) {
  const figures = sections.flatMap(({ rows }) => rows.flat()).filter(isFigure);
  const values = new Map([
    ...(await typeScriptValues(figures.filter((figure) => !isPython(figure)))),
    ...figures.filter(isPython).map((figure) => [figure, pythonValue(figure)]),
  ]);
  const textOf = (part) => (isFigure(part) ? part.format(values.get(part)) : part);
  const table = ({ title, rows }) => {
    const lines = rows.map(
      ([what, ...parts]) => `| ${what} | ${parts.map(textOf).join('')} | ${definitionsOf(parts)} |`,
    );
    return `## ${title}\n\n| What | ${heading} | Defined in |\n|---|---|---|\n${lines.join('\n')}\n`;
  };
  return sections.map(table).join('\n');
}

/** Links each constant of a row to its file. */
function definitionsOf(parts) {
  const links = parts.filter(isFigure).map(({ file, name }) => `[\`${name}\`](../../${file})`);
  return [...new Set(links)].join(', ');
}

function isFigure(part) {
  return typeof part !== 'string';
}

function isPython({ file }) {
  return file.endsWith('.py');
}

/** Reads a constant such as `16 * 1024` from the source's text, because `npm test` must work without Python. */
function pythonValue({ file, name }) {
  const definition = new RegExp(String.raw`^${name} = ([\d_]+(?: \* [\d_]+)*)$`, 'm');
  const expression = definition.exec(readFileSync(join(ROOT, file), 'utf8'))?.[1];
  if (expression === undefined) throw new Error(`${name} in ${file} is not an integer or a product of integers`);
  return expression.split('*').reduce((product, factor) => product * Number(factor.replaceAll('_', '')), 1);
}

/** Reads the constants, or their properties. One that its module keeps private is exported in this bundle only. */
async function typeScriptValues(figures) {
  const plugin = {
    name: 'export-limits',
    setup(build) {
      build.onLoad({ filter: /\.tsx?$/ }, ({ path }) => {
        const exported = figures.flatMap(({ file, name }, index) =>
          join(ROOT, file) === path ? `export const figure${index} = ${name};` : [],
        );
        if (exported.length === 0) return undefined;
        return { contents: `${readFileSync(path, 'utf8')}\n${exported.join('\n')}`, loader: 'default' };
      });
    },
  };
  const entry = figures.map(({ file }, index) => `export { figure${index} } from './${file}';`).join('\n');
  const loaded = await loadSource(entry, [plugin]);
  return new Map(
    figures.map((figure, index) => {
      const value = loaded[`figure${index}`];
      if (!Number.isFinite(value)) throw new Error(`${figure.name} in ${figure.file} is not a number`);
      return [figure, value];
    }),
  );
}
