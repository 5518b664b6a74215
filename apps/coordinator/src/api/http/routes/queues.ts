import type { Route } from '../route.js';
import type { UnaryRoute, UnaryRoutes } from '../unary-route.js';

const OF_QUEUE = { tag: 'queues', service: 'QueueService', inPath: ['queue'] } as const;

const ROUTES: readonly UnaryRoute[] = [
  {
    ...OF_QUEUE,
    method: 'GET',
    path: '/v1/queues',
    rpc: 'listQueues',
    inPath: [],
    summary: 'Queues with their limits and how many jobs they hold',
  },
  {
    ...OF_QUEUE,
    method: 'GET',
    path: '/v1/queues/{queue}',
    rpc: 'getQueue',
    responseField: 'queue',
    summary: 'One queue',
    problems: [404],
  },
  {
    ...OF_QUEUE,
    method: 'PUT',
    path: '/v1/queues/{queue}',
    rpc: 'setQueue',
    bodyRequired: true,
    summary: 'Set the limits of a queue',
    problems: [409],
    example: { settings: { maxRunning: 4 } },
  },
  {
    ...OF_QUEUE,
    method: 'DELETE',
    path: '/v1/queues/{queue}',
    rpc: 'resetQueue',
    inQuery: ['ifRevision'],
    summary: 'Take off all that is set of a queue; its jobs stay',
    problems: [409],
  },
  {
    ...OF_QUEUE,
    method: 'POST',
    path: '/v1/queues/{queue}:pause',
    rpc: 'pauseQueue',
    summary: 'Start nothing more of a queue',
    problems: [409],
    example: { reason: 'the server is down' },
  },
  {
    ...OF_QUEUE,
    method: 'POST',
    path: '/v1/queues/{queue}:resume',
    rpc: 'resumeQueue',
    summary: 'End a pause',
    problems: [409],
  },
  {
    ...OF_QUEUE,
    method: 'POST',
    path: '/v1/queues/{queue}:redrive',
    rpc: 'redriveQueue',
    summary: 'Run failed and expired jobs of a queue again',
    problems: [409],
  },
];

export function queueRoutes(unary: UnaryRoutes): Route[] {
  return ROUTES.map((spec) => unary.route(spec));
}
