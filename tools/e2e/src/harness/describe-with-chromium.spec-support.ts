import { chromiumMissing } from './browser.js';

/** Like `describe`, but skips its tests on a machine without Chromium. */
export const describeWithChromium = chromiumMissing() === undefined ? describe : describe.skip;
