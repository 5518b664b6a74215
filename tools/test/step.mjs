import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nx, run } from '../lib/ensure.mjs';
import { OPTIMISE_LESS } from '../lib/v8-flags.mjs';
import { ROOT, readJson } from '../lib/workspace.mjs';

const JEST = join(ROOT, 'node_modules/jest/bin/jest.js');

/** The programs of one step: what they print goes to `print`, what they find to `results`. */
export class Step {
  constructor({ results, print, niceness }) {
    this.results = results;
    this.print = print;
    this.niceness = niceness;
  }

  /** One program in JavaScript that passes or fails as a whole. */
  async program(name, script, args, { env = {}, nodeFlags = [] } = {}) {
    const { status } = await this.#run([...nodeFlags, join(ROOT, script), ...args], { env });
    if (status === 0) this.results.pass();
    else this.results.fail(name);
  }

  /** One nx target of these projects; one count for each. */
  async projects(target, names) {
    const args = ['run-many', '-t', target, '-p', names.join(','), '--output-style=static'];
    const { status, output } = await nx(args, { quiet: true, ...this.#how() });
    const broken = names.filter((name) => output.includes(`- ${name}:${target}\n`));
    this.print(`${target}: ${names.join(', ')}\n`);
    // nx may stop before any project is named: then the whole step is one failure.
    if (status !== 0 && broken.length === 0) return this.results.fail(`${target}: nx ended with status ${status}`);
    this.results.fail(...broken.map((name) => `${target} ${name}`));
    return this.results.pass(names.length - broken.length);
  }

  /** Each test counts. */
  async jest(config, args, env = {}) {
    const folder = mkdtempSync(join(tmpdir(), 'synod-test-'));
    const json = join(folder, 'results.json');
    const all = ['--config', config, '--json', '--outputFile', json, '--passWithNoTests', ...args];
    try {
      // What jest prints for people goes to stderr; stdout repeats the file of results.
      const { status } = await this.#run([...OPTIMISE_LESS, JEST, ...all], { stdout: false, env });
      if (existsSync(json)) this.results.addJest(readJson(json), status);
      else this.results.fail(`jest ${config}: ended with status ${status} and no results`);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  #run(args, options) {
    return run(process.execPath, args, { ...options, ...this.#how() });
  }

  #how() {
    return { print: this.print, niceness: this.niceness, group: true };
  }
}
