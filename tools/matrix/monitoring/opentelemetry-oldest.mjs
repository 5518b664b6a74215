// Replaces examples/node-app/src/monitoring.mjs, for version 1 of OpenTelemetry's SDK.
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { BatchSpanProcessor, NodeTracerProvider } from '@opentelemetry/sdk-trace-node';
import { startSentry, stopSentry } from './sentry.mjs';

const tracing = new NodeTracerProvider();
tracing.addSpanProcessor(new BatchSpanProcessor(new OTLPTraceExporter()));
tracing.register();

startSentry({ dsn: process.env.SENTRY_DSN });

export async function stopMonitoring() {
  await Promise.all([tracing.shutdown(), stopSentry()]);
}
