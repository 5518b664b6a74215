import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { Browser, Page } from 'playwright-core';
import { chromiumMissing, follow, launchChromium } from '../harness/browser.js';
import { ROOT } from '../harness/processes.js';

/** What Chromium found on one page. URLs are absolute. */
interface Visit {
  readonly links: readonly string[];
  readonly anchors: readonly string[];
  readonly scrollsSideways: boolean;
  readonly diagrams: number;
}

jest.setTimeout(30 * 60_000);

const SITE = join(ROOT, 'dist/site');
const BASE = '/synod/';
const REPOSITORY = 'https://example.com/owner/synod';
const PHONE = { width: 375, height: 700 };
const DESKTOP = { width: 1_280, height: 800 };

/** Whether a page of VitePress has come to life and drawn its diagrams. The API references need no script to show. */
const IS_READY = `document.querySelector('#app') === null ||
  (document.querySelector('#app').__vue_app__ !== undefined && document.querySelector('.diagram:empty') === null)`;
const READ_PAGE = `({
  links: [...document.querySelectorAll('a[href], link[href], img')].map((it) => it.href ?? it.src),
  anchors: [...document.querySelectorAll('[id]')].map((it) => it.id),
  scrollsSideways: document.documentElement.scrollWidth > innerWidth,
  diagrams: document.querySelectorAll('.diagram svg .node').length,
})`;

const missing = chromiumMissing();
if (missing !== undefined) process.stderr.write(`skipped: the manual's site: ${missing}\n`);

(missing === undefined ? describe : describe.skip)('the site of npm run docs, under a base path', () => {
  const errors: string[] = [];
  /** The key is the page's file in the site. */
  const visits = new Map<string, Visit>();
  let server: ChildProcess;
  let browser: Browser | undefined;
  let page: Page;
  let home: string;

  async function startServer(): Promise<string> {
    const child = spawn(process.execPath, ['tools/site/main.mjs', '--base', BASE, '--port', '0'], {
      cwd: ROOT,
      env: { ...process.env, NODE_ENV: undefined, SYNOD_REPOSITORY_URL: REPOSITORY },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    server = child;
    for await (const line of createInterface(child.stdout)) {
      const [url] = /http:\S+/.exec(line) ?? [];
      if (url !== undefined) return url;
    }
    throw new Error('npm run docs ended without serving the site');
  }

  async function open(file: string): Promise<void> {
    await page.goto(home + file);
    await page.waitForFunction(IS_READY);
  }

  function fileOf(link: string): string {
    return decodeURIComponent(new URL(link).pathname)
      .slice(BASE.length)
      .replace(/(^|\/)$/, '$1index.html');
  }

  function isBroken(link: string): boolean {
    if (link.startsWith(REPOSITORY)) return !existsSync(join(ROOT, link.replace(/^.*\/blob\/\w+\/|#.*/g, '')));
    if (new URL(link).origin !== new URL(home).origin) return false;
    if (!link.startsWith(home) || !existsSync(join(SITE, fileOf(link)))) return true;
    const anchor = decodeURIComponent(new URL(link).hash.slice(1));
    return anchor !== '' && visits.get(fileOf(link))?.anchors.includes(anchor) !== true;
  }

  beforeAll(async () => {
    home = await startServer();
    // Chromium can reach only the site, so a request for a font or a script elsewhere is an error in its console.
    browser = await launchChromium(['--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1']);
    page = await browser.newPage({ viewport: PHONE });
    page.setDefaultTimeout(HANG_LIMIT_MS);
    page.on('pageerror', (error) => errors.push(`${page.url()}: ${error.message}`));
    page.on('console', (message) => {
      if (message.type() === 'error') errors.push(`${page.url()}: ${message.text()} ${message.location().url}`);
    });

    // The Python reference's index only redirects.
    const files = readdirSync(SITE, { recursive: true, encoding: 'utf8' });
    for (const file of files.filter((it) => it.endsWith('.html') && it !== 'api/python/index.html')) {
      await open(file);
      visits.set(file, await page.evaluate<Visit>(READ_PAGE));
    }
  });

  afterAll(async () => {
    await browser?.close();
    if (server.exitCode === null && server.kill()) await once(server, 'exit');
  });

  afterEach(() => expect(errors.splice(0)).toEqual([]));

  it('every page loads without a network, and without an error in the console', () => {
    const expected = ['index.html', 'CHANGELOG.html', 'libs/client/index.html', 'api/python/synod/testing.html'];
    expect([...visits.keys()]).toEqual(expect.arrayContaining(expected));
    expect(errors.splice(0)).toEqual([]);
  });

  it('every link leads to a page, a heading or a file that exists', () => {
    const broken = [...visits].flatMap(([file, { links }]) => links.filter(isBroken).map((link) => `${file}: ${link}`));
    expect(broken).toEqual([]);
  });

  it('links into the source lead to the repository', () => {
    const links = visits.get('operating/install.html')?.links.filter((link) => link.startsWith(REPOSITORY));
    expect(links).toContainEqual(expect.stringMatching(/\/blob\/\w+\/deploy\/Dockerfile$/));
  });

  it('no page is wider than a phone', () => {
    expect([...visits].filter(([, { scrollsSideways }]) => scrollsSideways).map(([file]) => file)).toEqual([]);
  });

  it.each(['using/concepts.html', 'internals/architecture.html', 'internals/life-cycle.html'])(
    'the diagram of %s is drawn',
    (file) => expect(visits.get(file)?.diagrams).toBeGreaterThan(0),
  );

  it('the Python reference has the methods of the clients, and of their schedules and queues', () => {
    expect(visits.get('api/python/synod.html')?.anchors).toEqual(
      expect.arrayContaining(['Client.submit', 'Client.schedules.set', 'AsyncClient.queues.pause']),
    );
  });

  it('the sidebar has every page of the index once, under the sections of the index', async () => {
    const index = readFileSync(join(ROOT, 'docs/README.md'), 'utf8');
    await open('');
    expect(await page.locator('.VPSidebar h2').allTextContents()).toEqual(index.match(/(?<=^## ).*/gm));
    const linksIn = (selector: string) =>
      page.evaluate<string[]>(`[...document.querySelectorAll('${selector}')].map((it) => it.pathname)`);
    const sidebar = await linksIn('.VPSidebar a');
    const linked = [...new Set(await linksIn('main a:not(.header-anchor)'))];
    expect(sidebar.slice(0, 4)).toEqual(linked.slice(0, 4));
    expect(sidebar.sort()).toEqual(linked.sort());
  });

  it.each([
    ['TypeScript API', 'api/typescript/index.html'],
    ['Python API', 'api/python/synod.html'],
  ])('the menu leads to the %s, and that leads back', async (name, file) => {
    await page.setViewportSize(DESKTOP);
    await open('');
    await follow(page, name);
    await page.waitForURL((url) => fileOf(url.href) === file);
    await follow(page, 'The Synod manual');
    await page.waitForURL(home);
  });

  it.each([
    ['transaction', 'using/django.html'],
    ['transaction', 'examples/outbox/index.html'],
    ['Flower', 'reference/celery.html'],
    ['REVISION_MISMATCH', 'reference/errors.html'],
    ['tenant', 'using/fair-share.html'],
  ])('a search for "%s" has %s among its first three results', async (query, file) => {
    // The search would otherwise open with the results of the previous query.
    await page.evaluate('sessionStorage.clear()');
    await open('');
    await page.getByRole('button', { name: 'Search' }).click();
    await page.locator('#localsearch-input').fill(query);
    await page.locator('a.result').first().waitFor();
    const results = await page.evaluate<string[]>(`[...document.querySelectorAll('a.result')].map((it) => it.href)`);
    expect(results.slice(0, 3).map(fileOf)).toContain(file);
  });
});
