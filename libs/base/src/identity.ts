/** The roles that a certificate can grant. Users and their programs have the role `client`. */
export const PROCESS_ROLES = ['coordinator', 'agent', 'registry', 'client'] as const;
export type ProcessRole = (typeof PROCESS_ROLES)[number];

/** The role and name of a process, as stated in its certificate. */
export interface Identity {
  readonly role: ProcessRole;
  /**
   * The process's name. For a coordinator or worker it must be the process's id. An agent's name may end in `*`, which
   * allows any id that starts with the text before the `*`. So may a coordinator's, but only after a dash.
   */
  readonly name: string;
}

/** The format of a coordinator's id. */
export const MEMBER_ID = /^[a-z0-9](?:[a-z0-9-]{0,62}[a-z0-9])?$/;

export const CERTIFICATE_LIFETIME_MS = 365 * 86_400_000;
export const AUTHORITY_LIFETIME_MS = 10 * CERTIFICATE_LIFETIME_MS;

const SCHEME = 'synod:';
const NAMES = /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/;

/** Whether a certificate can be issued for this name. */
export function isIdentityName({ role, name }: Identity): boolean {
  return NAMES.test(isWildcard({ role, name }) ? name.slice(0, -1) : name);
}

function isWildcard({ role, name }: Identity): boolean {
  return (role === 'agent' && /.\*$/.test(name)) || (role === 'coordinator' && name.endsWith('-*'));
}

/** Formats an identity as the URI in a certificate's subject alternative names, such as `synod://agent/w1`. */
export function identityUri({ role, name }: Identity): string {
  return `${SCHEME}//${role}/${name}`;
}

/**
 * The identity given to a certificate that has a malformed `synod://` URI, or several `synod://` URIs. The identity's
 * name is empty, so the certificate's holder can't act as any named process.
 */
export const ANONYMOUS: Identity = { role: 'client', name: '' };

/**
 * Extracts the identity from the `synod://` URI among a certificate's subject alternative names. Returns undefined if
 * there is no such URI. Node supplies the names as one comma-separated string and quotes any name that contains a
 * comma, so a crafted name can't smuggle in a second one.
 */
export function identityIn(subjectAltNames: string | undefined): Identity | undefined {
  const uris: string[] = [];
  for (const [, kind, value = ''] of (subjectAltNames ?? '').matchAll(
    /([A-Za-z ]+):("(?:[^"\\]|\\.)*"|[^,]*)(?:, |$)/gy,
  ))
    if (kind === 'URI' && /^"?synod:/i.test(value)) uris.push(value);
  const [uri] = uris;
  if (uri === undefined) return undefined;
  const [, role, name = ''] = /^synod:\/\/([a-z]+)\/([^/]+)$/.exec(uri) ?? [];
  const identity = { role: role as ProcessRole, name };
  return uris.length === 1 && PROCESS_ROLES.includes(identity.role) && isIdentityName(identity) ? identity : ANONYMOUS;
}

/** Whether a process with this identity may act as `name`. */
export function mayActAs(identity: Identity, name: string): boolean {
  if (isWildcard(identity)) return name.startsWith(identity.name.slice(0, -1));
  return identity.name !== '' && identity.name === name;
}

/** Whether processes of this role accept connections, so that their certificates need host names. */
export function isServerRole(role: ProcessRole): boolean {
  return role === 'coordinator' || role === 'registry';
}

/** Whether the text is a DNS name that a certificate can contain, with an optional leading wildcard. */
export function isHostName(text: string): boolean {
  return /^(?:\*\.)?[A-Za-z0-9_-]{1,63}(?:\.[A-Za-z0-9_-]{1,63})*$/.test(text);
}
