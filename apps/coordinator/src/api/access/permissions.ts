import type { ProcessRole } from '@synod/base';
import type { TokenRecord, TokenRole } from '@synod/jobs';
import type { Handlers } from '@synod/rpc';
import type { Services } from '@synod/wire';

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

const PUBLIC = { roles: [], public: true } as const;
const READ = { roles: ['reader', 'submitter', 'operator', 'admin'], byQueue: true } as const;
const ANY_TOKEN = { ...READ, roles: [...READ.roles, 'worker'] } as const;
const SUBMIT = { roles: ['submitter', 'operator', 'admin'], byQueue: true, isChange: true } as const;
const SUBMIT_MANY = { roles: SUBMIT.roles, byQueue: true } as const;
const OPERATE = { roles: ['operator', 'admin'], isChange: true } as const;
const OPERATE_QUEUE = { ...OPERATE, byQueue: true } as const;
const ADMIN = { roles: ['admin'], isChange: true } as const;
const WORK = { roles: ['worker', 'admin'], byQueue: true, processes: ['agent'], inner: true } as const;
/** One coordinator asks another, for a caller whom it has checked. */
const RELAYED = { processes: ['coordinator'] } as const;
const MEMBERS = { ...RELAYED, roles: [], inner: true } as const;
const NODES = { processes: ['coordinator', 'agent', 'registry'] } as const;

type Method = { [Name in keyof Services]: keyof Handlers<Services[Name]> }[keyof Services];

/** Every method of gRPC, and the routes that only HTTP has. A new method doesn't compile without its line here. */
const PERMISSIONS: Readonly<
  Record<Method | 'health' | 'readiness' | 'metrics' | 'openapi' | 'logIn' | 'logOut', Permission>
> = {
  health: PUBLIC,
  readiness: PUBLIC,
  openapi: PUBLIC,
  metrics: { roles: READ.roles },
  logIn: READ,
  logOut: PUBLIC,

  submitJob: SUBMIT,
  submitJobs: SUBMIT,
  submitStream: SUBMIT_MANY,
  cancelJob: SUBMIT,
  retryJob: SUBMIT,
  changeJob: SUBMIT,
  resubmitJob: SUBMIT,
  cancelJobs: SUBMIT_MANY,
  retryJobs: SUBMIT_MANY,
  changeJobs: SUBMIT_MANY,
  countJobs: READ,
  getStats: READ,
  getJobLines: READ,
  getJob: READ,
  explainJob: READ,
  planJobs: READ,
  watchEvents: READ,
  listJobs: { ...READ, ...RELAYED },
  getJobLogs: { ...READ, ...RELAYED },
  checkFence: ANY_TOKEN,

  setSchedule: SUBMIT,
  deleteSchedule: SUBMIT,
  pauseSchedule: SUBMIT,
  resumeSchedule: SUBMIT,
  triggerSchedule: SUBMIT,
  backfillSchedule: SUBMIT,
  getSchedule: READ,
  listSchedules: READ,
  previewSchedule: READ,
  getCalendar: READ,

  setNotification: OPERATE,
  deleteNotification: OPERATE,
  redriveNotification: OPERATE,
  testNotification: { roles: OPERATE.roles },
  listNotifications: { roles: READ.roles },

  setQueue: OPERATE_QUEUE,
  pauseQueue: OPERATE_QUEUE,
  resumeQueue: OPERATE_QUEUE,
  resetQueue: OPERATE_QUEUE,
  redriveQueue: OPERATE_QUEUE,
  getQueue: READ,
  listQueues: READ,

  setWorkerScheduling: OPERATE,
  getWorker: READ,
  listWorkers: READ,
  showPlacement: { roles: READ.roles },
  simulatePlacement: { roles: READ.roles },

  getClusterStatus: READ,
  getMemberStatus: { ...READ, ...RELAYED },
  transferLeadership: OPERATE,
  inviteMember: ADMIN,
  removeMember: ADMIN,
  makeBackup: { roles: ADMIN.roles },
  releaseCluster: { roles: ADMIN.roles },

  createToken: ADMIN,
  revokeToken: ADMIN,
  setAccess: ADMIN,
  listTokens: { roles: ADMIN.roles },
  getAccessReport: { roles: OPERATE.roles, ...RELAYED },
  listAudit: READ,
  getCaller: ANY_TOKEN,
  // Its handler wants a proof of its own.
  bootstrapToken: PUBLIC,

  session: WORK,
  heartbeat: WORK,
  pushLogs: WORK,
  reportGuardEnded: { ...WORK, roles: [] },

  registerNode: { ...NODES, roles: [], inner: true },
  deregisterNode: { ...NODES, roles: [], inner: true },
  listNodes: { ...READ, ...NODES },
  watchNodes: { ...READ, ...NODES },

  exchange: MEMBERS,
  forward: MEMBERS,
  fetchSnapshot: MEMBERS,
  fetchHistory: MEMBERS,
  fetchBackup: MEMBERS,
  greet: MEMBERS,
  joinGroup: MEMBERS,
};

/** By the name of a method, or the `operationId` of a route. Undefined: nobody may call it. */
export function permissionOf(method: string): Permission | undefined {
  return Object.hasOwn(PERMISSIONS, method) ? PERMISSIONS[method as Method] : undefined;
}

/** What clients may call with this token; undefined: where none is needed. */
export function methodsFor(token: Pick<TokenRecord, 'role' | 'queues'> | undefined): readonly string[] {
  const allows = ({ roles, byQueue }: Permission): boolean =>
    token === undefined || (roles.includes(token.role) && (token.queues.length === 0 || byQueue === true));
  return Object.entries(PERMISSIONS)
    .filter(([, permission]) => !permission.inner && !permission.public && allows(permission))
    .map(([method]) => method);
}

/** `getJob` of `/synod.v1.JobService/GetJob`. */
export function methodAt(path: string): string {
  return path.replace(/^.*\/(.)/, (_all, first: string) => first.toLowerCase());
}
