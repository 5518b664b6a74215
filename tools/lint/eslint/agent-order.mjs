// An ESLint rule that keeps the agent and its guard apart, and the imports in each pointing in one direction.
// apps/worker-agent/README.md describes the folders.
import { folderOrder } from './folder-order.mjs';

/** Every folder, lowest first. */
const ORDER = [
  'shared/platform',
  'shared/protocol',
  'shared/storage',
  'shared/secrets',
  'shared/resources',
  'shared/http',
  'shared/execution',
  'shared/output',
  'shared/containers',
  'shared/reports',
  'shared/pods',

  'guard/secrets',
  'guard/output',
  'guard/execution',
  'guard/containers',
  'guard/http-tasks',
  'guard/resources',
  'guard',

  'agent/base',
  'agent/config',
  'agent/resources',
  'agent/storage',
  'agent/output',
  'agent/guard-link',
  'agent/health',
  'agent/containers',
  'agent/values',
  'agent/preparation',
  'agent/assignments',
  'agent/session',
  'agent/lifecycle',
  'agent',

  // A pod's runtime has an agent and a guard in one process.
  'pod',

  'launcher/kubernetes',
  'launcher',

  '.',
];

export const agentOrder = folderOrder({
  source: 'apps/worker-agent/src',
  declaredIn: 'tools/lint/eslint/agent-order.mjs',
  order: ORDER,
  processes: ['agent', 'guard'],
});
