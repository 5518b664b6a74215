import { spawn } from 'node:child_process';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { press } from '../harness/browser.js';
import { killOnExit, until } from '../index.js';

export interface OidcProvider {
  /** All that the provider has printed so far, which includes each code and token that it has issued. */
  output(): string;
  stop(): void;
}

/** Starts oidc-provider on loopback. `accounts` has the claims of each login. */
export async function startOidcProvider(
  port: number,
  clients: readonly object[],
  accounts: object,
): Promise<OidcProvider> {
  const args = [port, clients, accounts].map((argument) => JSON.stringify(argument));
  const child = spawn(process.execPath, [join(__dirname, 'programs/provider.mjs'), ...args]);
  killOnExit(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data: Buffer) => (output += data.toString()));
  await until('the provider', () => /^ready$/m.exec(output) ?? undefined);
  return { output: () => output, stop: () => void child.kill() };
}

/** Fills in the provider's form, and gives the consent that it asks for. */
export async function logInAtProvider(page: Page, login: string): Promise<void> {
  await page.locator('[name=login]').fill(login);
  await page.locator('[name=password]').fill('any');
  await press(page, 'Sign-in', 'Continue');
}
