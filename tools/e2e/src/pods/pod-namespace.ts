import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ControlPlane } from '../harness/kubernetes/control-plane.js';
import type { Metadata } from '../harness/kubernetes/objects.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { until } from '../index.js';

export const NAMESPACE = 'jobs';
export const API = `/api/v1/namespaces/${NAMESPACE}`;

export const LAUNCHER_RIGHTS = [
  { apiGroups: [''], resources: ['pods'], verbs: ['create', 'list', 'watch', 'delete'] },
  { apiGroups: [''], resources: ['secrets'], verbs: ['create'] },
  { apiGroups: [''], resources: ['namespaces'], verbs: ['get'] },
];
const AUDIT_POLICY = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['ResponseStarted', 'ResponseComplete'],
  rules: [{ level: 'Metadata', users: ['system:serviceaccount:default:launcher'] }],
};

export interface LauncherRequest {
  readonly verb: string;
  readonly requestURI: string;
  readonly requestReceivedTimestamp: string;
}

/** Starts a control plane with a namespace for pods that enforces `restricted`, and a service account for launchers. */
export async function startPodNamespace(programs: string) {
  const directory = createWorkDirectory('synod-launchers-');
  const auditLog = join(directory, 'audit.log');
  writeFileSync(join(directory, 'audit.json'), JSON.stringify(AUDIT_POLICY));
  const plane = await ControlPlane.start(programs, [
    `--audit-policy-file=${join(directory, 'audit.json')}`,
    `--audit-log-path=${auditLog}`,
    '--enable-admission-plugins=OwnerReferencesPermissionEnforcement',
  ]);
  plane.startControllers(['resourcequota']);
  await createPodNamespace(plane, NAMESPACE);
  const accountDirectory = join(directory, 'account');
  await createLauncherAccount(plane, accountDirectory);
  const claim = await plane.call<{ metadata: Metadata }>('POST', `${API}/persistentvolumeclaims`, {
    metadata: { name: 'shared' },
    spec: { accessModes: ['ReadWriteMany'], resources: { requests: { storage: '1Gi' } } },
  });
  const sharedDirectory = join(plane.directory, 'volumes', `${claim.metadata.uid}-shared`);
  mkdirSync(sharedDirectory, { recursive: true });
  return {
    plane,
    accountDirectory,
    /** The files of the claim `shared`, in a volume of the same name. */
    sharedDirectory,
    /** All requests of launchers that the API server has received. */
    launcherRequests: () =>
      readFileSync(auditLog, 'utf8')
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line) as LauncherRequest),
  };
}

/** Creates a namespace that enforces this Pod Security level, and in which launchers may create pods. */
export async function createPodNamespace(plane: ControlPlane, name: string, level = 'restricted'): Promise<void> {
  const labels = { 'pod-security.kubernetes.io/enforce': level };
  await plane.call('POST', '/api/v1/namespaces', { metadata: { name, labels } });
  await grantLauncherRights(plane, name);
  await until('the default service account', () =>
    plane.call('GET', `/api/v1/namespaces/${name}/serviceaccounts/default`),
  );
}

/** Lets the launchers run pods in this namespace. */
export async function grantLauncherRights(plane: ControlPlane, namespace: string): Promise<void> {
  const metadata = { name: 'launcher' };
  const rbac = `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}`;
  await plane.call('POST', `${rbac}/roles`, { metadata, rules: LAUNCHER_RIGHTS });
  await plane.call('POST', `${rbac}/rolebindings`, {
    metadata,
    roleRef: { kind: 'Role', name: 'launcher' },
    subjects: [{ kind: 'ServiceAccount', name: 'launcher', namespace: 'default' }],
  });
}

async function createLauncherAccount(plane: ControlPlane, directory: string): Promise<void> {
  const metadata = { name: 'launcher' };
  const accounts = '/api/v1/namespaces/default/serviceaccounts';
  await plane.call('POST', accounts, { metadata });
  const { status } = await plane.call<{ status: { token: string } }>('POST', `${accounts}/launcher/token`, {
    spec: {},
  });
  mkdirSync(directory);
  writeFileSync(join(directory, 'token'), status.token);
  copyFileSync(plane.caFile, join(directory, 'ca.crt'));
}
