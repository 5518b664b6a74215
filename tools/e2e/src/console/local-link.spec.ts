import type { Browser } from 'playwright-core';
import { follow, launchChromium, see, Visitor } from '../harness/browser.js';
import { describeWithChromium } from '../harness/describe-with-chromium.spec-support.js';
import { DevRun } from '../harness/dev-run.js';
import { freeBasePort } from '../harness/ports.js';
import { createWorkDirectory } from '../harness/work-directory.js';

describeWithChromium('the console of synod dev', () => {
  let browser: Browser;
  let dev: DevRun;

  beforeAll(async () => {
    browser = await launchChromium();
    dev = new DevRun(createWorkDirectory('synod-link-'), await freeBasePort(), 3);
  });

  afterAll(() => Promise.all([browser.close(), dev.stop()]));

  it('the printed link signs in, survives its coordinator, and is replaced by the next start', async () => {
    const link = await dev.start();
    const visitor = await Visitor.of(browser);
    const page = await visitor.context.newPage();
    await page.goto(dev.url());
    await see(page, `synod token print --link --address 127.0.0.1:${dev.basePort + 101}`, 'is on your PATH');
    const again = await dev.synod(['token', 'print', '--link', '--address', `127.0.0.1:${dev.basePort + 101}`]);
    expect(again.stdout).toBe(`${link}\n`);

    await page.goto(link);
    await see(page, 'Live from', 'Run your first job');
    expect(page.url()).toBe(`${dev.url()}/`);
    expect(await page.getByText('synod login').count()).toBe(0);

    process.kill(dev.pidOf('c1'), 'SIGKILL');
    await dev.synod(['submit', '--', 'echo', 'after-the-kill']);
    await follow(page, 'Jobs');
    await see(page, 'after-the-kill');
    await visitor.open(dev.url(2));

    await dev.stop();
    const newLink = await dev.start();
    const later = await visitor.context.newPage();
    await later.goto(link);
    await see(later, 'This link is no longer valid');
    await visitor.open(newLink);
    expect(visitor.faults).toEqual([]);
  });
});
