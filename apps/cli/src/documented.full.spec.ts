import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCli } from './bootstrap.js';
import { FakeIo } from './testing/fake-io.spec-support.js';

const ROOT = join(__dirname, '../../..');
const PAGES = [
  'README.md',
  'apps/cli/README.md',
  'libs/client/README.md',
  'examples/README.md',
  ...['docs/using', 'docs/operating', 'docs/reference', 'docs/internals'].flatMap((folder) =>
    readdirSync(join(ROOT, folder))
      .filter((name) => name.endsWith('.md'))
      .map((name) => `${folder}/${name}`),
  ),
];

/**
 * Command lines that this test skips: they start processes, write files, read a pipe, are syntax templates, or are
 * wrapped lines in docs/reference/cli.md.
 */
const NOT_RUN = [
  /^dev\b/,
  /^tls (init|join)/,
  /^setup\b/,
  /^secret set (?!.*--keep-value)/,
  /--config \/etc/,
  /\$\(\(/,
  /…/,
  /\.\.\./,
  / \| /,
  / -f - /,
  /^(validate|import cronjobs) -/,
  /\bCOMMAND\b/,
  /^import$/,
];

/**
 * Splits a shell command line into words, and stops at the first shell operator or comment. A quoted string or a `$(…)`
 * substitution is not split.
 */
function wordsOf(line: string): string[] {
  const words: string[] = [];
  const token = /"([^"]*)"|'([^']*)'|\$\([^)]*\)|([;&|<>#)]|(?<=\s)\d>)|([^\s"';&|<>#)]+)|(\s+)/g;
  let word: string | undefined;
  for (const [text, double, single, end, bare, space] of line.matchAll(token)) {
    if (end !== undefined && (end !== '#' || word === undefined)) break;
    if (space !== undefined) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else word = `${word ?? ''}${double ?? single ?? bare ?? text}`;
  }
  return word === undefined ? words : [...words, word];
}

/** Returns every synod command line in a page's code blocks, with its location. */
function commandLines(page: string): [where: string, words: string[]][] {
  let inside = false;
  return readFileSync(join(ROOT, page), 'utf8')
    .split('\n')
    .flatMap((line, index): [string, string[]][] => {
      if (line.startsWith('```')) {
        inside = !inside;
        return [];
      }
      const calls = inside ? line.matchAll(/(?:^|[;|(]\s*|&&\s*)\s*(?:npx --no-install )?synod (?=[a-z])(.*)/g) : [];
      return [...calls]
        .map((call) => call[1] ?? '')
        .filter((rest) => !NOT_RUN.some((pattern) => pattern.test(rest)))
        .map((rest): [string, string[]] => [`${page}:${index + 1} synod ${rest}`, wordsOf(rest)]);
    });
}

describe('the documentation', () => {
  const lines = PAGES.flatMap(commandLines);

  it('has command lines to be checked', () => {
    expect(lines.length).toBeGreaterThan(40);
    expect(wordsOf(`submit --body '{"n": 1}' -- sh -c "a; b" # why; c`)).toEqual([
      'submit',
      '--body',
      '{"n": 1}',
      '--',
      'sh',
      '-c',
      'a; b',
    ]);
  });

  it('names only commands and flags that exist', async () => {
    const wrong = await Promise.all(
      lines.map(async ([where, words]) => {
        const io = new FakeIo({ SYNOD_ADDRESS: '127.0.0.1:1' });
        const status = await runCli(words, io);
        const aboutFile = /can't be read|not be read|ENOENT/.test(io.stderr.text);
        return status === 2 && !aboutFile ? `${where}\n  ${io.stderr.text}` : '';
      }),
    );
    expect(wrong.filter((text) => text !== '')).toEqual([]);
  });
});
