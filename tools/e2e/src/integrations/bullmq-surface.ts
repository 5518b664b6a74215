import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { ROOT } from '../index.js';

/** Returns a function that lists the members of BullMQ's exported types, from the installed package's declarations. */
export function readDeclarations(): (typeNames: readonly string[]) => string[] {
  const entry = join(dirname(require.resolve('bullmq/package.json')), 'dist/esm/index.d.ts');
  const options = { types: [], lib: ['lib.es5.d.ts'] };
  const host = ts.createCompilerHost(options);
  // The declarations of Node and of the Redis clients aren't needed, and take seconds to parse.
  host.fileExists = (file) => file.startsWith(dirname(entry)) && ts.sys.fileExists(file);
  const program = ts.createProgram([entry], options, host);
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(program.getSourceFile(entry) as ts.SourceFile) as ts.Symbol;
  return (typeNames) =>
    typeNames.flatMap((typeName) => {
      const symbol = checker.tryGetMemberInModuleExports(typeName, module);
      if (!symbol) throw new Error(`BullMQ no longer exports ${typeName}`);
      return checker.getPropertiesOfType(checker.getDeclaredTypeOfSymbol(symbol)).map(({ name }) => name);
    });
}

function referenceSection(heading: string): string {
  const sections = readFileSync(join(ROOT, 'docs/reference/bullmq.md'), 'utf8').split('\n## ');
  return sections.find((text) => text.startsWith(`${heading}\n`)) ?? '';
}

/** Returns the last cell of each row in the reference's table of differences, which says how a program is told. */
export function documentedMessages(): string[] {
  const rows = [...referenceSection('Differences').matchAll(/^\| .* \| (.*) \|$/gm)];
  return rows.slice(1).map(([, message = '']) => message);
}

/** Returns the status that a section of the reference page gives to each of its names. */
export function documentedStatuses(heading: string): Map<string, string> {
  const rows = [...referenceSection(heading).matchAll(/^\| (.*?) \| (works|no meaning|refused) \|/gm)];
  return new Map(
    rows.flatMap(([, names = '', status = '']) => (names.match(/\w+/g) ?? []).map((name) => [name, status] as const)),
  );
}
