// Finds settings that are valid, but probably don't do what the admin meant.
import { hasOwnKeySource } from '@synod/contracts';
import type { SsoProvider } from '@synod/jobs';
import { quoted } from './claims.js';

/** A file may have hundreds of rules with the same mistake. */
const MAX_RULE_WARNINGS = 5;
/** A JSON Pointer with a `~` that begins neither of its two escapes. */
const MALFORMED_POINTER = /^\/.*~(?![01])/s;

/** The settings alone decide, so that setting them never waits for a provider. */
export function warningsOf(provider: SsoProvider): string[] {
  const warnings = provider.rules
    .flatMap((rule) => Object.entries(rule.claims))
    .flatMap(([name, value]) => claimWarnings(name, value))
    .slice(0, MAX_RULE_WARNINGS);
  if (provider.for === undefined && !hasOwnKeySource(provider)) {
    warnings.unshift(
      'it can serve both people and programs, so a person might present an ID token as a program would, and skip a rule that needs the userinfo endpoint: add "for: people" or "for: programs"',
    );
  }
  return warnings.map((warning) => `provider ${provider.name}: ${warning}`);
}

function claimWarnings(name: string, value: string): string[] {
  const warnings: string[] = [];
  if (value.includes('*')) {
    warnings.push(
      `${quoted(value)} is no wildcard, and matches only exactly this text: match on a claim that these accounts share, such as a group`,
    );
  }
  if (MALFORMED_POINTER.test(name)) warnings.push(`${quoted(name)} is no JSON Pointer: write ~0 for ~, and ~1 for /`);
  return warnings;
}
