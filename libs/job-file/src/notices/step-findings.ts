import type { JobSpec, Parameter, StepSpec } from '@synod/client';
import { formatDuration } from '@synod/config';
import { conditionDoubts, type DeclaredParameter } from '@synod/contracts';
import { POLL_TIMEOUT_DEFAULT_MS, StepOrder } from '@synod/wire';
import { comparedPathFindings } from './compared-paths.js';
import type { Finding } from './finding.js';
import { orderErrors } from './job-errors.js';
import { resultFindings } from './result-findings.js';
import { INSTEAD, unexpanded } from './unexpanded-text.js';

/** Finds what can't work as meant in the keys that tie the steps of a workflow together. */
export class StepFindings {
  private readonly steps: ReadonlyMap<string, StepSpec>;
  private readonly declared: readonly DeclaredParameter[];
  private readonly timeoutMs: number;
  private readonly order: StepOrder;

  constructor({ workflow, startToCloseTimeoutMs = 0 }: JobSpec, params: readonly Parameter[]) {
    this.steps = new Map(workflow?.steps.map((step) => [step.name, step]));
    // In a workflow that has a step named `params`, conditions read that step's result.
    this.declared = this.steps.has('params') ? [] : params.map(declarationOf);
    this.timeoutMs = startToCloseTimeoutMs;
    this.order = new StepOrder(workflow?.steps ?? []);
  }

  of(step: StepSpec): Finding[] {
    const { items = [] } = step;
    return [
      ...comparedPathFindings(step, this.steps),
      ...this.ofCondition(step),
      ...items.flatMap((item, index) => unexpanded(['forEach', index], item, INSTEAD.value)),
      ...constantFindings(step),
      ...resultFindings(step, this.steps),
      ...orderErrors(step, this.order),
      ...this.ofTimes(step),
    ];
  }

  private ofCondition({ when }: StepSpec): Finding[] {
    if (when === undefined) return [];
    const placeholders = unexpanded(['when'], when, 'the right side of a comparison is always a fixed value');
    if (placeholders.length > 0) return placeholders;
    return conditionDoubts(when, this.declared).map((text) => ({ key: ['when'], text }));
  }

  /** A step with `always` outlives the workflow's timeout. */
  private ofTimes({ job, always }: StepSpec): Finding[] {
    if (this.timeoutMs === 0 || always) return [];
    const pollMs = job.poll?.timeoutMs;
    const spans = [
      // The default gets no notice, because `schedule show` prints it too.
      { key: ['poll', 'timeout'], spanMs: pollMs === POLL_TIMEOUT_DEFAULT_MS ? 0 : pollMs },
      { key: ['wait', 'timeout'], spanMs: job.wait?.timeoutMs },
      { key: ['timeout'], spanMs: job.startToCloseTimeoutMs },
      { key: ['delay'], spanMs: job.delayMs },
    ];
    return spans.flatMap(({ key, spanMs = 0 }) => {
      if (spanMs <= this.timeoutMs) return [];
      const end = `the whole workflow times out after ${formatDuration(this.timeoutMs)}`;
      return [
        { key, text: `has ${key.join('.')} ${formatDuration(spanMs)}, but ${end}: raise the workflow's timeout` },
      ];
    });
  }
}

function constantFindings({ job: { paramValues = {} } }: StepSpec): Finding[] {
  const instead = 'write a path in place of the constant, such as item.name or params.region';
  return Object.entries(paramValues).flatMap(([name, value]) => unexpanded(['with', name], String(value), instead));
}

function declarationOf({
  name,
  type = 'string',
  default: fallback,
  enum: choices,
  pattern,
}: Parameter): DeclaredParameter {
  return {
    name,
    type,
    ...(fallback !== undefined && { default: String(fallback) }),
    // A boolean may be written in any case, and arrives in lower case.
    ...(choices && { enum: choices.map((it) => (type === 'boolean' ? String(it).toLowerCase() : String(it))) }),
    ...(pattern !== undefined && { pattern }),
  };
}
