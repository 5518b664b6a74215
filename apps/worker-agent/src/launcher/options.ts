import { hostname } from 'node:os';
import { defineOptions, LOG_OPTIONS, option, PEER_OPTIONS, type ResolvedOptions } from '@synod/config';
import { CAPACITY_MAX, POD_START_TIMEOUT_MAX_MS, POD_START_TIMEOUT_MIN_MS } from '@synod/wire';

const DEFINITIONS = {
  id: option.string({
    summary: 'Name of this launcher, unique in the cluster; keep it across restarts, so that its pods stay counted',
    default: hostname(),
    defaultText: 'name of the host',
  }),
  httpListen: option.address({
    summary: 'Address at which to serve /healthz, /readyz and /metrics, over plain HTTP; default: none',
  }),
  coordinators: option.addresses({ summary: 'Coordinators', required: true, group: 'Cluster' }),
  podCoordinators: option.addresses({
    summary: 'Addresses at which pods call the coordinators: those of --token-listen',
    required: true,
    group: 'Cluster',
  }),
  capacity: option.integer({
    summary: 'How many pods may wait or run at once',
    min: 1,
    max: CAPACITY_MAX,
    unit: 'pods',
    default: 100,
    group: 'Work',
  }),
  labels: option.keyValues({ summary: 'Labels that jobs can ask for', group: 'Work' }),
  namespace: option.string({
    summary: 'Kubernetes namespace of the pods whose template names none',
    required: true,
    group: 'Work',
  }),
  templates: option.string({ summary: 'JSON file with the pod templates by name', valueName: 'file', group: 'Work' }),
  runtimeImage: option.string({
    summary: 'Image of the worker agent, from which each pod copies its runtime',
    required: true,
    group: 'Work',
  }),
  startTimeout: option.durationMs({
    summary: 'How long a job may wait for its pod to start',
    minMs: POD_START_TIMEOUT_MIN_MS,
    maxMs: POD_START_TIMEOUT_MAX_MS,
    default: 15 * 60_000,
    group: 'Work',
  }),
  serviceAccountDir: option.string({
    summary: 'Directory with the token and ca.crt for the API server in KUBERNETES_SERVICE_HOST',
    default: '/var/run/secrets/kubernetes.io/serviceaccount',
    valueName: 'dir',
    group: 'Work',
  }),
  ...PEER_OPTIONS,
  ...LOG_OPTIONS,
};

export type LauncherOptions = ResolvedOptions<typeof DEFINITIONS>;

export const launcherOptions = defineOptions({
  name: 'launcher',
  summary: 'Creates a Kubernetes pod for each attempt of a job with an image.',
  options: DEFINITIONS,
});
