import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const DOCS = join(__dirname, '../../docs');

function read(path: string): string {
  return readFileSync(join(DOCS, path), 'utf8');
}

/** Returns the names of the properties that a JSON Schema declares, at any depth. */
function keysOfSchema(schema: unknown): string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  const own = 'properties' in schema ? Object.keys(schema.properties as object) : [];
  return [...own, ...Object.values(schema).flatMap(keysOfSchema)];
}

/** Returns the keys in the first column of a page's tables of keys. `retry.max` gives `retry` and `max`. */
function keysOfPage(markdown: string): string[] {
  const rows = markdown
    .split('\n\n')
    .filter((block) => block.startsWith('| Key |'))
    .flatMap((table) => table.split('\n'));
  const firstCells = rows.map((row) => row.split('|')[1] ?? '').join('');
  return [...firstCells.matchAll(/`([^`]+)`/g)].flatMap(([, path = '']) => path.split('.'));
}

describe('the manual', () => {
  it('has an index that links to every page', () => {
    const pages = ['using', 'operating', 'reference', 'internals'].flatMap((folder) =>
      readdirSync(join(DOCS, folder))
        .filter((name) => name.endsWith('.md'))
        .map((name) => `${folder}/${name}`),
    );
    const index = read('README.md');
    expect(pages).toContain('using/quick-start.md');
    expect(pages.filter((page) => !index.includes(`](${page})`))).toEqual([]);
  });

  it('lists exactly the keys of job files that the schema has', () => {
    const inSchema = new Set(keysOfSchema(JSON.parse(read('reference/job-file.schema.json'))));
    expect(inSchema).toContain('notRetriedErrors');
    expect(new Set(keysOfPage(read('reference/job-files.md')))).toEqual(inSchema);
  });
});
