// Replaces examples/node-app/src/monitoring.mjs, for a Sentry that keeps its scopes in OpenTelemetry's context.
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { BatchSpanProcessor, NodeTracerProvider } from '@opentelemetry/sdk-trace-node';
import { getDefaultIntegrations } from '@sentry/node';
import { wrapContextManagerClass } from '@sentry/opentelemetry';
import { startSentry, stopSentry } from './sentry.mjs';

const SentryContextManager = wrapContextManagerClass(AsyncLocalStorageContextManager);
const tracing = new NodeTracerProvider();
tracing.addSpanProcessor(new BatchSpanProcessor(new OTLPTraceExporter()));
tracing.register({ contextManager: new SentryContextManager().enable() });

// These two integrations would add spans of their own to the traces that the test compares.
const defaultIntegrations = getDefaultIntegrations({}).filter(({ name }) => name !== 'Http' && name !== 'NodeFetch');
startSentry({ dsn: process.env.SENTRY_DSN, skipOpenTelemetrySetup: true, defaultIntegrations });

export async function stopMonitoring() {
  await Promise.all([tracing.shutdown(), stopSentry()]);
}
