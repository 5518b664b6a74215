import type { ServerMetadata } from 'openid-client';
import type { SsoProvider } from '@synod/jobs';

const USUAL_SCOPES = ['profile', 'email'];

/** Returns the scopes that a person's sign-in asks for. */
export function scopesOf({ scopes }: SsoProvider, server: ServerMetadata): string[] {
  const defaults = server.scopes_supported?.includes('groups') ? [...USUAL_SCOPES, 'groups'] : USUAL_SCOPES;
  return [...new Set(['openid', ...(scopes.length > 0 ? scopes : defaults)])];
}

/** Says what to do after `invalid_scope`. A provider may list a scope that it doesn't give to this client. */
export function scopesAdvice(provider: SsoProvider, server: ServerMetadata): string {
  const asked = scopesOf(provider, server);
  const isUsual = asked.every((scope) => scope === 'openid' || USUAL_SCOPES.includes(scope));
  const fewer = isUsual ? ['openid'] : USUAL_SCOPES;
  return `Synod has asked for ${asked.join(', ')}: an admin allows these for the client, or asks for fewer with "scopes: [${fewer.join(', ')}]" in the file of \`synod sso set\`.`;
}
