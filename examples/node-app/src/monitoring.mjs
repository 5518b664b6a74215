// Node loads this file first, with --import. Each service is used only if its variable is set.
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { resourceFromAttributes } from '@opentelemetry/resources';
import { BatchSpanProcessor, NodeTracerProvider } from '@opentelemetry/sdk-trace-node';
import { startSentry, stopSentry } from './sentry.mjs';

const tracing = new NodeTracerProvider({
  resource: resourceFromAttributes({ 'service.name': 'shop' }),
  spanProcessors: process.env.OTEL_EXPORTER_OTLP_ENDPOINT ? [new BatchSpanProcessor(new OTLPTraceExporter())] : [],
});
tracing.register();

if (process.env.SENTRY_DSN) startSentry({ dsn: process.env.SENTRY_DSN });

/** Sends the spans and errors that are still in memory. */
export async function stopMonitoring() {
  await Promise.all([tracing.shutdown(), stopSentry()]);
}
