import type { ProcessRole } from '@synod/base';
import type { TokenRecord, TokenRole } from '@synod/jobs';

/** Who may call a method. */
export interface Permission {
  /** The token roles that may call the method. */
  readonly roles: readonly TokenRole[];
  /** The cluster processes that may call the method. They authenticate with their certificate or the cluster key. */
  readonly processes?: readonly ProcessRole[];
  /**
   * Marks a method that only the cluster's own processes should call. If the cluster can authenticate its processes, it
   * denies unauthenticated callers of this method, even while other methods need no token.
   */
  readonly inner?: true;
  /** The method needs no token. */
  readonly public?: true;
  /**
   * If set, the method also accepts tokens that are restricted to certain queues. Its handler must then enforce that
   * restriction itself, or reveal nothing about any queue.
   */
  readonly byQueue?: true;
  /**
   * Marks a method that makes a single change to the replicated state. The caller's token is checked again when that
   * change is applied. Other methods, such as reads and streams, are instead aborted when the token expires or is
   * revoked.
   */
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
/** Lets coordinators call a method. A coordinator does so to forward a client's call that it has already authorized. */
export const RELAYED = { processes: ['coordinator'] } as const;
export const MEMBERS = { ...RELAYED, roles: [], inner: true } as const;
export const NODES = { processes: ['coordinator', 'agent', 'registry'] } as const;

/**
 * Lists the client API methods that a token may call. If `token` is undefined, because the cluster requires none, lists
 * them all.
 */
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

/** The method name in a gRPC path: `/synod.v1.JobService/GetJob` gives `getJob`. */
export function methodAt(path: string): string {
  return path.replace(/^.*\/(.)/, (_all, first: string) => first.toLowerCase());
}
