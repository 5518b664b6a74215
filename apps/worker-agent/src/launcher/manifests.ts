import type { WirePodOrder } from '@synod/wire';
import { CA_FILE, NODE_VARIABLE, POD_ROOT, RUNTIME_DIRECTORY } from '../shared/pods/pod-layout.js';
import { SECRET_DIRECTORY, SETTINGS_FILE, type PodSettings } from '../shared/pods/pod-layout.js';
import { CREDENTIAL_VOLUME, JOB_CONTAINER, MANAGED_BY } from './kubernetes/objects.js';
import type { Container, Pod } from './kubernetes/objects.js';
import type { PodTemplate } from './templates.js';

/** What the runtime needs beside the job. It is added to the job's requests and limits. */
export const OVERHEAD = { memoryMiB: 112, milliCpus: 100 } as const;

/** How long a stopping pod gets for its report and its output, after the job's own grace period. */
const REPORT_SECONDS = 10;
const INSTALL_SCRIPT = '/opt/synod/worker-agent/pod-scripts/install.sh';
const GPU_RESOURCE = 'nvidia.com/gpu';
const LABEL_VALUE = /^[A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?$/;
const PULL_POLICIES: Partial<Record<WirePodOrder['pull'], string>> = {
  PULL_POLICY_ALWAYS: 'Always',
  PULL_POLICY_NEVER: 'Never',
};

/** With these settings, a pod meets the Pod Security level `restricted`. A template may replace each of them. */
const POD_DEFAULTS = {
  automountServiceAccountToken: false,
  enableServiceLinks: false,
  securityContext: {
    runAsNonRoot: true,
    runAsUser: 1000,
    runAsGroup: 1000,
    seccompProfile: { type: 'RuntimeDefault' },
  },
};
const CONTAINER_DEFAULTS = {
  securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  terminationMessagePolicy: 'FallbackToLogsOnError',
};

const SHARED_MOUNT = { name: 'synod', mountPath: POD_ROOT };
const SECRET_MOUNT = { name: CREDENTIAL_VOLUME, mountPath: SECRET_DIRECTORY, readOnly: true };

/** Builds the pod for an attempt. The job decides only its image and its resources, and no secret appears in it. */
export function podManifest(order: WirePodOrder, { metadata, spec = {} }: PodTemplate, runtimeImage: string): Pod {
  const { containers = [], initContainers = [], volumes = [] } = spec;
  const given = containers.find(({ name }) => name === JOB_CONTAINER) ?? { name: JOB_CONTAINER };
  const job = jobContainer(order, given);
  // A quota may demand that every container has resources. An init container's don't add to those of the job.
  const { [GPU_RESOURCE]: _gpus, ...limits } = job.resources?.limits ?? {};
  const install = {
    ...CONTAINER_DEFAULTS,
    name: 'synod-install',
    image: runtimeImage,
    imagePullPolicy: 'IfNotPresent',
    command: ['sh', INSTALL_SCRIPT],
    resources: { requests: job.resources?.requests ?? {}, limits },
    volumeMounts: [SHARED_MOUNT],
  };
  return {
    metadata: { ...metadata, name: order.name, labels: { ...metadata?.labels, ...labelsOf(order) } },
    spec: {
      ...POD_DEFAULTS,
      terminationGracePeriodSeconds: Math.ceil(Number(order.killGraceMs) / 1_000) + REPORT_SECONDS,
      ...spec,
      restartPolicy: 'Never',
      initContainers: [install, ...initContainers],
      containers: [job, ...containers.filter((container) => container !== given)],
      volumes: [
        ...volumes,
        { name: SHARED_MOUNT.name, emptyDir: {} },
        { name: SECRET_MOUNT.name, secret: { secretName: order.name } },
      ],
    },
  };
}

/** Builds a pod's Secret. The pod owns it, so Kubernetes deletes both together. */
export function secretManifest({ metadata }: Pod, settings: PodSettings, ca: string | undefined): object {
  const { name, uid } = metadata;
  return {
    metadata: {
      name,
      labels: { [MANAGED_BY.key]: MANAGED_BY.value },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid }],
    },
    immutable: true,
    stringData: { [SETTINGS_FILE]: JSON.stringify(settings), [CA_FILE]: ca },
  };
}

function jobContainer(order: WirePodOrder, given: Container): Container {
  const { env = [], volumeMounts = [] } = given;
  return {
    ...CONTAINER_DEFAULTS,
    ...given,
    image: order.image,
    imagePullPolicy: PULL_POLICIES[order.pull] ?? 'IfNotPresent',
    command: [`${RUNTIME_DIRECTORY}/busybox`, 'sh', `${RUNTIME_DIRECTORY}/init.sh`],
    env: [...env, { name: NODE_VARIABLE, valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }],
    volumeMounts: [...volumeMounts, SHARED_MOUNT, SECRET_MOUNT],
    resources: resourcesOf(order, given.resources),
  };
}

function resourcesOf(order: WirePodOrder, given: Container['resources']): NonNullable<Container['resources']> {
  const { cpu = 0, memory = 0, gpu = 0 } = order.resources;
  const toMemory = (bytes: number) => `${Math.ceil(bytes / 2 ** 20) + OVERHEAD.memoryMiB}Mi`;
  const toCpu = (cpus: number) => `${Math.round(cpus * 1_000) + OVERHEAD.milliCpus}m`;
  const memorySettings = settingsOf('memory', memory, Number(order.memoryMaxBytes), toMemory, given);
  const cpuSettings = settingsOf('cpu', cpu, order.cpuMaxPercent / 100, toCpu, given);
  return {
    requests: { ...given?.requests, ...memorySettings.request, ...cpuSettings.request },
    limits: {
      ...given?.limits,
      ...memorySettings.limit,
      ...cpuSettings.limit,
      ...(gpu > 0 && { [GPU_RESOURCE]: String(gpu) }),
    },
  };
}

/**
 * Returns the request and the limit of one resource, as far as they replace the template's. A job with only a limit
 * requests that much, as is usual in Kubernetes. A job with neither gets what the template says, or else the overhead.
 */
function settingsOf(
  name: string,
  requested: number,
  limit: number,
  toQuantity: (amount: number) => string,
  given: Container['resources'],
): { readonly request?: Record<string, string>; readonly limit?: Record<string, string> } {
  if (limit > 0) {
    return {
      request: { [name]: toQuantity(Math.min(requested || limit, limit)) },
      limit: { [name]: toQuantity(limit) },
    };
  }
  const isInTemplate = (given?.requests?.[name] ?? given?.limits?.[name]) !== undefined;
  return requested === 0 && isInTemplate ? {} : { request: { [name]: toQuantity(requested) } };
}

function labelsOf({ attempt, queue }: WirePodOrder): Record<string, string> {
  const labels = { 'synod/job': attempt?.jobId ?? '', 'synod/queue': queue, [MANAGED_BY.key]: MANAGED_BY.value };
  return Object.fromEntries(Object.entries(labels).filter(([, value]) => LABEL_VALUE.test(value)));
}
