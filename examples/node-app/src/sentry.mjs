import * as Sentry from '@sentry/node';
import { isFailure, Retry } from '@synod/client';

const FLUSH_TIMEOUT_MS = 10_000;

export function startSentry(options) {
  // Sentry's own listeners report only the first uncaught error, and hide unhandled rejections from the worker.
  const isKept = ({ name }) => name !== 'OnUncaughtException' && name !== 'OnUnhandledRejection';
  Sentry.init({ ...options, integrations: (defaults) => defaults.filter(isKept) });
  process.on('uncaughtException', reportUncaughtError);
}

async function reportUncaughtError(error) {
  // The worker adds a listener only for a handler's error. Any other error ends the process, as it does without Sentry.
  const isCrash = process.listenerCount('uncaughtException') === 1;
  if (!isCrash && error?.name === 'AbortError') return;
  Sentry.captureException(error, { mechanism: { type: 'uncaught', handled: false } });
  if (!isCrash) return;
  console.error(error);
  await stopSentry();
  process.exit(1);
}

/** Sends the errors that are still in memory. */
export function stopSentry() {
  return Sentry.close(FLUSH_TIMEOUT_MS);
}

/** Messages, local variables and breadcrumbs may quote a secret payload. */
function withoutDetails({ event_id, environment, release, tags, exception }) {
  if (exception === undefined) return null;
  return {
    event_id,
    environment,
    release,
    tags,
    exception: { values: exception.values.map(({ type }) => ({ type })) },
  };
}

export function reportToSentry({ jobId, attempt, handler, queue, spec }, next) {
  // Each attempt gets its own tags and breadcrumbs, although attempts run side by side.
  return Sentry.withIsolationScope(async (scope) => {
    scope.setTags({ 'synod.job': jobId, 'synod.attempt': attempt, 'synod.handler': handler, 'synod.queue': queue });
    if (spec.handler.secretPayload) scope.addEventProcessor(withoutDetails);
    try {
      return await next();
    } catch (error) {
      if (isFailure(error) && !(error instanceof Retry)) Sentry.captureException(error);
      throw error;
    }
  });
}
