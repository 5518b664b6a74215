/** What a process is for, as its certificate says. Programs and people are clients. */
export const PROCESS_ROLES = ['coordinator', 'agent', 'registry', 'client'] as const;
export type ProcessRole = (typeof PROCESS_ROLES)[number];

/** Who a process is. */
export interface Identity {
  readonly role: ProcessRole;
  /** The id of a coordinator or worker; for other roles any name. An agent's may end in `*`: it stands for all that begin so. */
  readonly name: string;
}

/** What the id of a coordinator looks like. */
export const MEMBER_ID = /^[a-z0-9](?:[a-z0-9-]{0,62}[a-z0-9])?$/;

export const CERTIFICATE_LIFETIME_MS = 365 * 86_400_000;
export const AUTHORITY_LIFETIME_MS = 10 * CERTIFICATE_LIFETIME_MS;

const SCHEME = 'synod:';
const NAMES = /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/;

/** Names that certificates can be made for. */
export function isIdentityName({ role, name }: Identity): boolean {
  return NAMES.test(role === 'agent' && /.\*$/.test(name) ? name.slice(0, -1) : name);
}

/** How a certificate says it: as a URI among its subject alternative names, such as `synod://agent/w1`. */
export function identityUri({ role, name }: Identity): string {
  return `${SCHEME}//${role}/${name}`;
}

/** A certificate that says something else than one identity in this form: nobody is let in as this. */
export const NOBODY: Identity = { role: 'client', name: '' };

/**
 * Who a certificate is for, by its subject alternative names as Node writes them; undefined when it says nothing of Synod.
 * Node puts quotes around a name with commas, so that one name can't look like two.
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
  return uris.length === 1 && PROCESS_ROLES.includes(identity.role) && isIdentityName(identity) ? identity : NOBODY;
}

/** Whether a process with this identity may speak as `name`. */
export function mayBe(identity: Identity, name: string): boolean {
  if (identity.role === 'agent' && identity.name.endsWith('*')) return name.startsWith(identity.name.slice(0, -1));
  return identity.name !== '' && identity.name === name;
}

/** Others call these: their certificates name hosts. */
export function isServerRole(role: ProcessRole): boolean {
  return role === 'coordinator' || role === 'registry';
}

/** A name of DNS, as a certificate may have it. */
export function isHostName(text: string): boolean {
  return /^(?:\*\.)?[A-Za-z0-9_-]{1,63}(?:\.[A-Za-z0-9_-]{1,63})*$/.test(text);
}
