import * as Sentry from '@sentry/node';
import { isFailure, Retry } from '@synod/client';

export function reportToSentry({ jobId, attempt, handler, queue }, next) {
  // Each attempt gets its own tags and breadcrumbs, although attempts run side by side.
  return Sentry.withIsolationScope(async (scope) => {
    scope.setTags({ 'synod.job': jobId, 'synod.attempt': attempt, 'synod.handler': handler, 'synod.queue': queue });
    try {
      return await next();
    } catch (error) {
      if (isFailure(error) && !(error instanceof Retry)) Sentry.captureException(error);
      throw error;
    }
  });
}
