import type { KeepPolicy, KeepRule } from '@synod/client';
import { formatDuration } from '@synod/config';

const OUTCOMES = ['succeeded', 'failed', 'cancelled'] as const;

/** Describes a keep policy, as in `if succeeded, for 1h; if cancelled, not at all`. */
export function keepText(policy: KeepPolicy): string {
  const rules = OUTCOMES.flatMap((outcome) => {
    const rule = policy[outcome];
    return rule === undefined ? [] : [`if ${outcome}, ${ruleText(rule)}`];
  });
  if (policy.freesKey) rules.push('its removal frees its unique key');
  return rules.join('; ');
}

function ruleText({ forMs, maxJobs, maxAgeMs }: KeepRule): string {
  const parts = [];
  if (forMs !== undefined) parts.push(forMs === 0 ? 'not at all' : `for ${formatDuration(forMs)}`);
  if (maxJobs !== undefined) parts.push(`the queue keeps its newest ${maxJobs}`);
  if (maxAgeMs !== undefined) parts.push(`the queue keeps those of the last ${formatDuration(maxAgeMs)}`);
  return parts.join(', and ') || 'as usual';
}
