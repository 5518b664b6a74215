import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { appMain, killOnExit, runToEnd, until, type Finished } from '../index.js';

/** The environment of a shell that was reached over SSH. */
export const OVER_SSH = { SSH_CONNECTION: '127.0.0.1 50000 127.0.0.1 22' };

/** One person's command line, with a home directory of its own. */
export class Terminal {
  private readonly home: string;
  private readonly env: NodeJS.ProcessEnv;

  constructor(directory: string, env: NodeJS.ProcessEnv = {}) {
    this.home = mkdtempSync(join(directory, 'home-'));
    const browser = join(this.home, 'browser');
    writeFileSync(browser, '#!/bin/sh\necho "$1" > "$HOME/opening" && mv "$HOME/opening" "$HOME/opened"\n', {
      mode: 0o700,
    });
    this.env = { HOME: this.home, XDG_CONFIG_HOME: this.home, BROWSER: browser, SSH_CONNECTION: '', ...env };
  }

  run(...args: readonly string[]): Promise<Finished> {
    return runToEnd(process.execPath, [appMain('cli'), ...args], { env: this.env });
  }

  /** Starts `synod login --sso`, and waits for the page that it opens, or that it prints in the device flow. */
  async startLogin(...args: readonly string[]) {
    const child = spawn(process.execPath, [appMain('cli'), 'login', '--sso', ...args], {
      env: { ...process.env, ...this.env },
    });
    killOnExit(child);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (data: Buffer) => (output += data.toString()));
    const finished = once(child, 'close').then(() => ({ status: child.exitCode, output }));
    const opened = () => readFileSync(join(this.home, 'opened'), 'utf8').trim();
    const url = await until('the page to sign in at', () =>
      child.exitCode === null ? (/open (\S+) on any device/.exec(output)?.[1] ?? opened()) : '',
    );
    if (url === '') throw new Error(`synod login has ended early: ${(await finished).output}`);
    return { url, finished };
  }

  /** Returns the token that `synod login` has saved. */
  savedToken(): string {
    const context = readFileSync(join(this.home, 'synod/contexts/default.yaml'), 'utf8');
    return (parse(context) as { token: string }).token;
  }
}
