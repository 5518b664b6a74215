// Builds docs/reference/limits.md. A section has a title and rows. A row is a description, followed by the figures and
// texts that make up its limit.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadSource } from '../lib/load-source.mjs';
import { ROOT } from '../lib/workspace.mjs';
import { CLUSTER } from './cluster.mjs';
import { COMMANDS } from './commands.mjs';
import { JOBS } from './jobs.mjs';
import { PYTHON } from './python.mjs';
import { SCHEDULES } from './schedules.mjs';
import { STORAGE } from './storage.mjs';
import { WORKERS } from './workers.mjs';
import { WORKFLOWS } from './workflows.mjs';

const SECTIONS = [...JOBS, ...SCHEDULES, ...WORKFLOWS, ...COMMANDS, ...WORKERS, ...PYTHON, ...STORAGE, ...CLUSTER];

export async function limitsPage() {
  const figures = SECTIONS.flatMap(({ rows }) => rows.flat()).filter((part) => typeof part !== 'string');
  const values = new Map([
    ...(await typeScriptValues(figures.filter((figure) => !isPython(figure)))),
    ...figures.filter(isPython).map((figure) => [figure, pythonValue(figure)]),
  ]);
  const textOf = (part) => (typeof part === 'string' ? part : part.format(values.get(part)));
  const sections = SECTIONS.map(({ title, rows }) => {
    const lines = rows.map(([what, ...limit]) => `| ${what} | ${limit.map(textOf).join('')} |`);
    return `## ${title}\n\n| What | Limit |\n|---|---|\n${lines.join('\n')}\n`;
  });
  return `<!-- Written by \`node tools/configuration.mjs\` from tools/limits and the constants that it names. -->

# Limits

These figures come from the constants in the source. A request beyond a limit is refused with its cause, unless the row says otherwise.
[Configuration](configuration.md) has the limits that you can change.

${sections.join('\n')}`;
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
