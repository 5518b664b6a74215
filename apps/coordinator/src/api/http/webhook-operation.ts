import { WEBHOOK_BODY_MAX_BYTES } from '@synod/wire';
import type { Operation } from './route.js';
import { WEBHOOK_PATH } from './webhook-route.js';

/** Describes the route of incoming webhooks for the OpenAPI document. */
export const WEBHOOK_OPERATION: Operation = {
  method: 'POST',
  path: WEBHOOK_PATH,
  operationId: 'deliverWebhook',
  tag: 'schedules',
  summary: "Deliver a request to a schedule's webhook",
  description:
    "The sender proves that it has the webhook's key, in the way that the schedule's `webhook.verify` says. Access tokens " +
    `are not accepted. The body may have any media type and up to ${WEBHOOK_BODY_MAX_BYTES / 1024} KiB, and reaches the job unchanged.`,
  pathParameters: { scheduleId: { schema: { type: 'string' } } },
  body: { schema: {}, example: { ref: 'refs/heads/main' }, required: false },
  responses: {
    200: {
      description:
        'No job was started. Either the request is a ping, or it was skipped on purpose and `webhook.onSkip` acknowledges that.',
      content: {
        'application/json': {
          type: 'object',
          properties: {
            ping: { type: 'boolean' },
            skipped: { type: 'boolean' },
            code: { type: 'string' },
            detail: { type: 'string' },
          },
        },
      },
    },
    202: {
      description: 'The job is stored. `replayed` is true if an earlier copy of the delivery started it.',
      content: {
        'application/json': {
          type: 'object',
          properties: { jobId: { type: 'string' }, replayed: { type: 'boolean' } },
          required: ['jobId', 'replayed'],
        },
      },
    },
  },
  problems: [409, 429],
};
