import type { ProcessRole } from '@synod/base';
import type { TokenRecord, TokenRole } from '@synod/jobs';

/** Who may call a method. */
export interface Permission {
  /** The token roles that may call the method. */
  readonly roles: readonly TokenRole[];
  /**
   * The kinds of Synod process, such as coordinators or agents, that may call the method. They authenticate with a TLS
   * certificate or the cluster key instead of a token.
   */
  readonly processes?: readonly ProcessRole[];
  /**
   * If true, the method is meant only for Synod's own processes. A cluster that can authenticate its processes denies
   * this method to unauthenticated callers, even while clients need no access token.
   */
  readonly inner?: true;
  /** If true, a pod may call the method with its credential. The handler must then keep the pod to its own attempt. */
  readonly forPods?: true;
  /** If true, anyone may call the method, without an access token. */
  readonly public?: true;
  /** If true, a public method is part of signing in. It is also served to callers that have no certificate. */
  readonly isSignIn?: true;
  /**
   * If true, the method also accepts tokens that are restricted to certain queues. The method's handler must then
   * enforce that restriction itself, or reveal nothing about any queue.
   */
  readonly byQueue?: true;
  /**
   * If true, the method makes a single change to the replicated state, and the caller's token is checked again when
   * that change is applied. A call of any other method, such as a stream, is aborted as soon as its token expires or is
   * revoked.
   */
  readonly isChange?: true;
}

/** The permission of each RPC and of each HTTP-only route, by name. */
export type Permissions = ReadonlyMap<string, Permission>;

export const PUBLIC = { roles: [], public: true } as const;
export const SIGN_IN = { ...PUBLIC, isSignIn: true } as const;
export const READ = { roles: ['reader', 'runner', 'submitter', 'operator', 'admin'], byQueue: true } as const;
export const ANY_TOKEN = { ...READ, roles: [...READ.roles, 'worker'] } as const;
export const SUBMIT = { roles: ['submitter', 'operator', 'admin'], byQueue: true, isChange: true } as const;
export const TRIGGER = { ...SUBMIT, roles: ['runner', ...SUBMIT.roles] } as const;
/** For what the schedules of every queue may use, which a token that is limited to some queues can't change. */
export const SUBMIT_TO_ALL_QUEUES = { roles: SUBMIT.roles, isChange: true } as const;
export const SUBMIT_MANY = { roles: SUBMIT.roles, byQueue: true } as const;
export const OPERATE = { roles: ['operator', 'admin'], isChange: true } as const;
export const OPERATE_QUEUE = { ...OPERATE, byQueue: true } as const;
export const ADMIN = { roles: ['admin'], isChange: true } as const;
export const WORK = { roles: ['worker', 'admin'], byQueue: true, processes: ['agent'], inner: true } as const;
export const RUN_ATTEMPT = { ...WORK, forPods: true } as const;
/** Lets coordinators call a method. A coordinator does so to forward a client's call that it has already authorized. */
export const RELAYED = { processes: ['coordinator'] } as const;
export const MEMBERS = { ...RELAYED, roles: [], inner: true } as const;
export const NODES = { processes: ['coordinator', 'agent', 'registry'] } as const;

/**
 * Lists the client API methods that a token may call. `token` is undefined in a cluster that requires no tokens; then
 * all methods are listed.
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
