import { runApp } from '@synod/observability';
import { bootstrap } from './bootstrap.js';

/** Kubernetes ends a stopping pod after its grace period, so the runtime needs no deadline of its own. */
const STOP_DEADLINE_MS = 24 * 86_400_000;

void runApp({ name: 'pod', start: bootstrap, stopDeadlineMs: STOP_DEADLINE_MS });
