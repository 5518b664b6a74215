import type { ControlPlane } from '../../harness/kubernetes/control-plane.js';
import { untilPasses } from '../../harness/until.js';

/** The API server's flags that {@link assignUser} needs. */
export const POLICY_FLAGS = [
  '--feature-gates=MutatingAdmissionPolicy=true',
  '--runtime-config=admissionregistration.k8s.io/v1beta1=true',
];

const POLICIES = '/apis/admissionregistration.k8s.io/v1beta1';

/** Stands in for OpenShift: from now on, each new pod that names no user gets `id` as its user and its `fsGroup`. */
export async function assignUser(plane: ControlPlane, id: number): Promise<void> {
  const metadata = { name: 'platform-user' };
  const patches = ['runAsUser', 'fsGroup'].map(
    (field) => `JSONPatch{op: "add", path: "/spec/securityContext/${field}", value: ${id}}`,
  );
  await plane.call('POST', `${POLICIES}/mutatingadmissionpolicies`, {
    metadata,
    spec: {
      matchConstraints: {
        resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
      },
      matchConditions: [{ name: 'no-user', expression: '!has(object.spec.securityContext.runAsUser)' }],
      reinvocationPolicy: 'Never',
      mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression: `[${patches.join(', ')}]` } }],
    },
  });
  await plane.call('POST', `${POLICIES}/mutatingadmissionpolicybindings`, {
    metadata,
    spec: { policyName: metadata.name },
  });
  await untilPasses('the policy to take effect', async () => {
    const { stdout, stderr } = await plane.run('kubectl', [
      'run',
      'pod',
      '--image=none',
      '--dry-run=server',
      '-o=yaml',
    ]);
    if (!stdout.includes(`runAsUser: ${id}`)) throw new Error(`the pod has no user: ${stderr}`);
  });
}
