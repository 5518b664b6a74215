import type { ProcessRole } from '@synod/base';
import type { TokenRecord, TokenRole } from '@synod/jobs';

/** Who may call a method. */
export interface Permission {
  /** Tokens of these roles. */
  readonly roles: readonly TokenRole[];
  /** Processes of the cluster, by their certificate or the cluster key. */
  readonly processes?: readonly ProcessRole[];
  /** For nobody else in an open cluster either, where its processes know each other. */
  readonly inner?: true;
  /** Needs no token. */
  readonly public?: true;
  /** Also tokens for some queues: the handler keeps them to those, or tells nothing of any queue. */
  readonly byQueue?: true;
  /** One change, whose caller is checked again as it is applied. All other calls are ended when their token ends. */
  readonly isChange?: true;
}

/** The permission of each RPC and of each HTTP-only route, by name. */
export type Permissions = ReadonlyMap<string, Permission>;

export const PUBLIC = { roles: [], public: true } as const;
export const READ = { roles: ['reader', 'submitter', 'operator', 'admin'], byQueue: true } as const;
export const ANY_TOKEN = { ...READ, roles: [...READ.roles, 'worker'] } as const;
export const SUBMIT = { roles: ['submitter', 'operator', 'admin'], byQueue: true, isChange: true } as const;
export const SUBMIT_MANY = { roles: SUBMIT.roles, byQueue: true } as const;
export const OPERATE = { roles: ['operator', 'admin'], isChange: true } as const;
export const OPERATE_QUEUE = { ...OPERATE, byQueue: true } as const;
export const ADMIN = { roles: ['admin'], isChange: true } as const;
export const WORK = { roles: ['worker', 'admin'], byQueue: true, processes: ['agent'], inner: true } as const;
/** One coordinator asks another, for a caller whom it has checked. */
export const RELAYED = { processes: ['coordinator'] } as const;
export const MEMBERS = { ...RELAYED, roles: [], inner: true } as const;
export const NODES = { processes: ['coordinator', 'agent', 'registry'] } as const;

/** What clients may call with this token; undefined: where none is needed. */
export function methodsFor(
  token: Pick<TokenRecord, 'role' | 'queues'> | undefined,
  permissions: Permissions,
): readonly string[] {
  const allows = ({ roles, byQueue }: Permission): boolean =>
    token === undefined || (roles.includes(token.role) && (token.queues.length === 0 || byQueue === true));
  return [...permissions]
    .filter(([, permission]) => !permission.inner && !permission.public && allows(permission))
    .map(([method]) => method);
}

/** `getJob` of `/synod.v1.JobService/GetJob`. */
export function methodAt(path: string): string {
  return path.replace(/^.*\/(.)/, (_all, first: string) => first.toLowerCase());
}
