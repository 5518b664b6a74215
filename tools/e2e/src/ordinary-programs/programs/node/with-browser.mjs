import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { createInterface } from 'node:readline';
import { quantityHandler } from './shop.mjs';

class PageError extends Error {
  name = 'PageError';
}

class Browser {
  #process = spawn(process.execPath, [process.env.BROWSER_SCRIPT], { stdio: ['pipe', 'pipe', 'inherit'] });
  #answers = new EventEmitter();

  constructor() {
    createInterface({ input: this.#process.stdout }).on('line', (line) => {
      const answer = JSON.parse(line);
      this.#answers.emit(answer.id, answer);
    });
  }

  async read(text, signal) {
    const id = randomUUID();
    this.#process.stdin.write(`${JSON.stringify({ id, text })}\n`);
    const [{ quantity, error }] = await once(this.#answers, id, { signal });
    if (error !== undefined) throw new PageError(error);
    return quantity;
  }

  unref() {
    this.#process.unref();
    return this;
  }

  close() {
    this.#process.stdin.end();
  }
}

const browser = new Browser();
let lazyBrowser;
let unreferencedBrowser;

export const browserHandlers = [
  quantityHandler('browser.atImport', (text, signal) => browser.read(text, signal)),

  quantityHandler('browser.lazy', (text, signal) => {
    lazyBrowser ??= new Browser();
    return lazyBrowser.read(text, signal);
  }),

  quantityHandler('browser.lazyWithUnref', (text, signal) => {
    unreferencedBrowser ??= new Browser().unref();
    return unreferencedBrowser.read(text, signal);
  }),
];

export function closeBrowsers() {
  for (const started of [browser, lazyBrowser, unreferencedBrowser]) started?.close();
}
