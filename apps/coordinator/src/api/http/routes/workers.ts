import type { Route } from '../route.js';
import type { UnaryRoute, UnaryRoutes } from '../unary-route.js';

const OF_WORKER = { tag: 'workers', service: 'WorkerService', inPath: ['workerId'] } as const;

const ROUTES: readonly UnaryRoute[] = [
  {
    ...OF_WORKER,
    method: 'GET',
    path: '/v1/workers',
    rpc: 'listWorkers',
    inPath: [],
    inQuery: ['includeGone'],
    summary: 'Workers as the scheduler knows them',
  },
  {
    ...OF_WORKER,
    method: 'GET',
    path: '/v1/workers/{workerId}',
    rpc: 'getWorker',
    responseField: 'worker',
    summary: 'One worker',
    problems: [404],
  },
  {
    ...OF_WORKER,
    method: 'PUT',
    path: '/v1/workers/{workerId}/scheduling',
    rpc: 'setWorkerScheduling',
    bodyRequired: true,
    summary: 'Whether a worker is given work: cordon, drain, or take back',
    problems: [404, 409],
    example: { scheduling: 'draining', reason: 'an update of its host' },
  },
];

const PLACEMENT: readonly UnaryRoute[] = [
  {
    method: 'POST',
    path: '/v1/placement:show',
    tag: 'placement',
    service: 'PlacementService',
    rpc: 'showPlacement',
    summary: 'Who owns a key, and where a job of it would go now',
    problems: [404, 409],
    example: { key: 'customer-1' },
  },
  {
    method: 'POST',
    path: '/v1/placement:simulate',
    tag: 'placement',
    service: 'PlacementService',
    rpc: 'simulatePlacement',
    summary: 'What would move if workers came or went',
    problems: [404, 409],
    example: { add: 1 },
  },
];

const CLUSTER: readonly UnaryRoute[] = [
  {
    method: 'GET',
    path: '/v1/cluster',
    tag: 'cluster',
    service: 'ClusterService',
    rpc: 'getClusterStatus',
    inQuery: ['brief'],
    summary: 'The coordinators, who leads, and what is wrong with whom',
  },
  {
    method: 'POST',
    path: '/v1/cluster:transferLeadership',
    tag: 'cluster',
    service: 'ClusterService',
    rpc: 'transferLeadership',
    summary: 'Hand the lead to another coordinator',
    problems: [409],
    example: { targetId: 'c2' },
  },
  {
    method: 'POST',
    path: '/v1/cluster:invite',
    tag: 'cluster',
    service: 'ClusterService',
    rpc: 'inviteMember',
    summary: 'A word with which other coordinators may join',
    problems: [409],
    example: { ttlMs: 3_600_000 },
  },
  {
    method: 'POST',
    path: '/v1/cluster:remove',
    tag: 'cluster',
    service: 'ClusterService',
    rpc: 'removeMember',
    summary: 'Take a coordinator out of the cluster',
    problems: [409],
    example: { id: 'c2' },
  },
  {
    method: 'POST',
    path: '/v1/cluster:release',
    tag: 'cluster',
    service: 'ClusterService',
    rpc: 'releaseCluster',
    summary: 'Let a cluster go on that was restored from a backup',
    problems: [409],
    example: { dryRun: true },
  },
];

export function workerAndClusterRoutes(unary: UnaryRoutes): Route[] {
  return [...ROUTES, ...PLACEMENT, ...CLUSTER].map((spec) => unary.route(spec));
}
