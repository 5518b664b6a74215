import type { PodLauncher } from '@synod/jobs';
import {
  OBSERVED_PODS_MAX,
  POD_START_TIMEOUT_MAX_MS,
  POD_START_TIMEOUT_MIN_MS,
  POD_STATUS_MAX_CHARACTERS,
  POD_TEMPLATE_QUEUES_MAX,
  POD_TEMPLATES_MAX,
} from '@synod/wire';
import type { WirePodLauncher, WireSyncPodsRequest } from '@synod/wire';
import { NODE_ID_RULE, POD_TEMPLATE_RULE, QUEUE_RULE } from '../validation/rules.js';
import { Violations } from '../validation/violations.js';

/** A pod as its launcher sees it. */
export interface ObservedPod {
  readonly name: string;
  /** See `PodOutcome` in agent_service.proto. */
  readonly outcome: 'failed' | 'stopped' | 'abandoned' | undefined;
  readonly status: string;
  readonly disrupted: boolean;
  /** The quota in which the pod waits for room. */
  readonly quota?: string;
}

export interface PodSync {
  readonly workerId: string;
  readonly incarnation: number;
  readonly pods: readonly ObservedPod[];
}

const START_TIMEOUT_RULE = { min: POD_START_TIMEOUT_MIN_MS, max: POD_START_TIMEOUT_MAX_MS, unit: 'ms' };
const OUTCOMES = {
  POD_OUTCOME_UNSPECIFIED: undefined,
  POD_OUTCOME_FAILED: 'failed',
  POD_OUTCOME_STOPPED: 'stopped',
  POD_OUTCOME_ABANDONED: 'abandoned',
} as const;

export function readPodLauncher(wire: WirePodLauncher, prefix: string, violations: Violations): PodLauncher {
  violations.list(prefix, 'templates', wire.templates, POD_TEMPLATES_MAX);
  return {
    startTimeoutMs: violations.integer(prefix, 'start_timeout_ms', wire.startTimeoutMs, START_TIMEOUT_RULE),
    templates: wire.templates.slice(0, POD_TEMPLATES_MAX).map(({ name, queues }, index) => {
      const at = `${prefix}.templates[${index}]`;
      return {
        name: violations.text(at, 'name', name, { ...POD_TEMPLATE_RULE, required: true }),
        queues: violations
          .list(at, 'queues', queues, POD_TEMPLATE_QUEUES_MAX)
          .map((queue) => violations.text(at, 'queues', queue, QUEUE_RULE)),
      };
    }),
  };
}

/** Validates a launcher's list of pods. Throws `invalidRequest`. */
export function podSyncFromWire(request: WireSyncPodsRequest): PodSync {
  const violations = new Violations();
  const workerId = violations.text('', 'worker_id', request.workerId, NODE_ID_RULE);
  const incarnation = violations.unsigned('', 'incarnation', request.incarnation, 1);
  violations.list('', 'pods', request.pods, OBSERVED_PODS_MAX);
  violations.throwIfAny();
  const pods = request.pods.map(({ name, outcome, status, disrupted, quota }) => ({
    name,
    ...(quota !== '' && { quota: quota.slice(0, POD_STATUS_MAX_CHARACTERS) }),
    outcome: OUTCOMES[outcome],
    disrupted: disrupted ?? false,
    status: shortLine(status),
  }));
  return { workerId, incarnation, pods };
}

/** Cuts what a launcher reports about its templates to size. A refusal would cost the launcher its heartbeat. */
export function templateProblemsFromWire(problems: Readonly<Record<string, string>>): Record<string, string> {
  const entries = Object.entries(problems).slice(0, POD_TEMPLATES_MAX);
  return Object.fromEntries(entries.map(([name, problem]) => [shortLine(name), shortLine(problem)]));
}

function shortLine(text: string): string {
  return text
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .slice(0, POD_STATUS_MAX_CHARACTERS)
    .replace(/\p{Surrogate}$/u, '');
}
