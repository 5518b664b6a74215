import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const ROOT = join(__dirname, '../..');

function withoutCodeBlocks(markdown: string): string {
  return markdown.replace(/^ *```[^]*?^ *```/gm, '');
}

/** Returns the targets of a page's links and images, except absolute URLs. */
function relativeLinks(markdown: string): string[] {
  const prose = withoutCodeBlocks(markdown).replace(/`[^`\n]*`/g, '');
  return [...prose.matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, target = '']) => target)
    .filter((target) => !/^[a-z]+:/.test(target));
}

/** Returns the anchors that GitHub gives to a page's headings. A repeated heading gets the suffix -1, -2 and so on. */
function anchors(markdown: string): string[] {
  const counts = new Map<string, number>();
  return [...withoutCodeBlocks(markdown).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) => {
    const anchor = heading
      .replace(/\]\([^)]*\)/g, '')
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_ -]/gu, '')
      .replaceAll(' ', '-');
    const earlier = counts.get(anchor) ?? 0;
    counts.set(anchor, earlier + 1);
    return earlier === 0 ? anchor : `${anchor}-${earlier}`;
  });
}

function resolves(page: string, link: string): boolean {
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? join(ROOT, page) : join(ROOT, dirname(page), path);
  if (!existsSync(target)) return false;
  return anchor === undefined || !target.endsWith('.md') || anchors(readFileSync(target, 'utf8')).includes(anchor);
}

describe('links in Markdown files', () => {
  it('are found in prose, but not in code', () => {
    const page = '[a](a.md#x) ![b](b.png) [c](https://example.com) `[d](d.md)`\n```text\n[e](e.md)\n```\n';
    expect(relativeLinks(page)).toEqual(['a.md#x', 'b.png']);
  });

  it('are checked against the anchors that GitHub generates', () => {
    const page = '# A `job`, at last\n```sh\n# a comment\n```\n## Limits\n## Limits\n';
    expect(anchors(page)).toEqual(['a-job-at-last', 'limits', 'limits-1']);
  });

  it('do not resolve when the file or the heading is missing', () => {
    expect(resolves('README.md', '#synod')).toBe(true);
    expect(resolves('README.md', '#no-such-heading')).toBe(false);
    expect(resolves('README.md', 'no-such-page.md')).toBe(false);
  });

  it('all point to files and headings that exist', () => {
    const pages = execFileSync('git', ['ls-files', '*.md'], { cwd: ROOT, encoding: 'utf8' })
      .split('\n')
      .filter((page) => page !== '' && existsSync(join(ROOT, page)));
    expect(pages).toContain('README.md');
    const broken = pages.flatMap((page) =>
      relativeLinks(readFileSync(join(ROOT, page), 'utf8'))
        .filter((link) => !resolves(page, link))
        .map((link) => `${page}: ${link}`),
    );
    expect(broken).toEqual([]);
  });
});
