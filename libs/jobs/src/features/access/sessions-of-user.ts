import type { RevokeSessions } from '../../model/commands/sso-commands.js';
import { userKeyOf } from '../../model/records/cluster/tokens.js';
import type { TokenRecord } from '../../model/records/cluster/tokens.js';

/** Latin, Greek and Cyrillic letters. Newer scripts are left out, because their cases differ between versions of Node. */
const CASED_LETTERS = /[A-Z\u00c0-\u02af\u0370-\u0482\u048a-\u052f]/g;

/**
 * Returns all sessions of each issuer and subject that has a session with this name or subject. A person's sessions may
 * have different names, as after a change of address.
 */
export function sessionsOfUser(sessions: readonly TokenRecord[], { user, provider }: RevokeSessions): TokenRecord[] {
  const isUser = userMatcher(user);
  const candidates = sessions.filter(({ signIn }) => provider === '' || signIn?.provider === provider);
  const userKeys = new Set<string>();
  for (const { name, signIn } of candidates) {
    if (signIn !== undefined && (isUser(name) || isUser(signIn.subject))) userKeys.add(userKeyOf(signIn));
  }
  return candidates.filter(({ signIn }) => signIn !== undefined && userKeys.has(userKeyOf(signIn)));
}

/** Returns a test of whether a name or subject is `user`. Only an e-mail address matches in any case. */
export function userMatcher(user: string): (name: string) => boolean {
  if (!user.includes('@')) return (name) => name === user;
  const address = lowerCased(user);
  return (name) => lowerCased(name) === address;
}

function lowerCased(text: string): string {
  return text.replace(CASED_LETTERS, (letter) => letter.toLowerCase());
}
