import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { ROOT } from './processes.js';
import { FOLLOWED, pages } from './pages.js';
import { isAsShown, isClassified, isRun, SnippetRun, snippetsOf, type Arrange } from './snippets.js';

describe('snippets of documents', () => {
  let directory: string;
  let run: SnippetRun;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'synod-snippets-'));
    run = new SnippetRun({
      directory,
      env: process.env,
      prelude: 'greet() { echo "hi $1"; }',
      placeholders: { ID: 'j1' },
    });
  });

  afterEach(async () => {
    await run.close();
    rmSync(directory, { recursive: true, force: true });
  });

  const follow = (text: string, arrange: Readonly<Record<string, Arrange>> = {}) => {
    const file = join(directory, 'page.md');
    writeFileSync(file, text);
    return run.follow(relative(ROOT, file), arrange);
  };

  it('are taken with language, words and line', () => {
    expect(snippetsOf('a\n```sh background\nls\n```\n## B\n```js file=a.mjs\n# 1\n2\n```\n')).toEqual([
      { language: 'sh', words: ['background'], text: 'ls\n', line: 2, heading: '' },
      { language: 'js', words: ['file=a.mjs'], text: '# 1\n2\n', line: 6, heading: 'B' },
    ]);
    expect(() => snippetsOf('```sh\nls\n')).toThrow('line 1 has no end');
  });

  it('run in order, with files, functions and placeholders, and are compared with what is shown', async () => {
    await expect(
      follow('```txt file=a.txt\none\n```\n```sh\ngreet ID; cat a.txt\n```\n```text output\nhi …1\none\n```\n'),
    ).resolves.toBe(1);
    expect(readFileSync(join(directory, 'a.txt'), 'utf8')).toBe('one\n');
  });

  it('set up each section before its blocks run', async () => {
    const text =
      '# A\n```sh\ngreet NAME; cat a.txt\n```\n```text output\nhi you\none\n```\n## B\n```sh status=3\nexit 3\n```\n';
    const arrange = async () => {
      writeFileSync(join(directory, 'a.txt'), 'one\n');
      return { NAME: 'you' };
    };
    await expect(follow(text, { A: arrange })).resolves.toBe(2);
  });

  it.each([
    ['a command that fails', '```sh\necho before; false; echo after\n```\n', 'page.md:1: status 1'],
    ['other output', '```sh\necho b\n```\n```text output\na\n```\n', 'printed was\nb'],
    ['a block that does not say what it is', '```\nls\n```\n', 'say what this block is'],
    ['bad syntax elsewhere', '```sh elsewhere\nif then\n```\n', 'status 2'],
  ])('%s fails the document', async (_what, text, message) => {
    await expect(follow(text)).rejects.toThrow(message);
  });

  it('shown output must match exactly, except where it has an ellipsis', () => {
    expect(isAsShown('job j12 ended\n', 'job … ended')).toBe(true);
    expect(isAsShown('job j12 ended', 'job … end')).toBe(false);
    expect(isAsShown('a.b', 'a.b')).toBe(true);
    expect(isAsShown('axb', 'a.b')).toBe(false);
  });
});

describe('the documentation', () => {
  const snippets = pages().map((page) => ({ page, found: snippetsOf(readFileSync(join(ROOT, page), 'utf8')) }));

  it('labels every code block with its kind', () => {
    const silent = snippets.flatMap(({ page, found }) =>
      found.filter((snippet) => !isClassified(snippet)).map(({ line }) => `${page}:${String(line)}`),
    );
    expect(silent).toEqual([]);
  });

  it('never lets npx fetch a package of the name synod', () => {
    expect(pages().filter((page) => /npx +synod/.test(readFileSync(join(ROOT, page), 'utf8')))).toEqual([]);
  });

  it('has a test for every runnable block', () => {
    const withBlocks = snippets.filter(({ found }) => found.some(isRun)).map(({ page }) => page);
    expect(Object.values<readonly string[]>(FOLLOWED).flat().toSorted()).toEqual(withBlocks.toSorted());
  });
});
