import { may } from '../api/session.js';
import type { Scope } from './scope.js';

/** Whether the user may change the scope itself, or one of its keys. */
export function mayChange(scope: Scope, verb: 'set' | 'pause' | 'resume', target: 'scope' | 'key'): boolean {
  // A queue stores settings for its keys only while it has `maxRunningPerKey`.
  if (target === 'key' && scope.kind === 'queue' && scope.maxRunningPerKey === undefined) return false;
  const method = `${verb}${scope.kind === 'queue' ? 'Queue' : 'Limit'}${target === 'key' ? 'Key' : ''}`;
  return scope.queues.every((queue) => may(method, queue));
}
