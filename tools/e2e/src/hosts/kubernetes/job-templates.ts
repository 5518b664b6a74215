import { BUSYBOX_IMAGE } from '../../harness/podman.js';

/** Stands for an application's namespace. It enforces no Pod Security level. */
export const SHOP_NAMESPACE = 'shop';
export const SHOP_SECRET = 'shop-login';

const SIDECAR = {
  name: 'sidecar',
  image: BUSYBOX_IMAGE,
  command: ['sleep', '365d'],
  securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
};

/** The chart's `pods.templates` for the jobs on a real kubelet. */
export const JOB_TEMPLATES = {
  sidecar: { queues: ['default'], spec: { containers: [SIDECAR] } },
  /** The limit leaves room for the copy of the runtime. */
  'small-disk': {
    queues: ['default'],
    spec: { containers: [{ name: 'job', resources: { limits: { 'ephemeral-storage': '256Mi' } } }] },
  },
  /** The kubelet counts from the moment that it gets the pod, on the guest's clock. So this includes the pod's start. */
  deadline: { queues: ['default'], spec: { activeDeadlineSeconds: 120 } },
  /** Like the template of an imported CronJob, it replaces Synod's defaults with those of Kubernetes. */
  shop: {
    queues: ['shop'],
    namespace: SHOP_NAMESPACE,
    spec: {
      automountServiceAccountToken: true,
      enableServiceLinks: true,
      securityContext: {},
      volumes: [{ name: 'login', secret: { secretName: SHOP_SECRET } }],
      containers: [
        {
          name: 'job',
          securityContext: { readOnlyRootFilesystem: true },
          env: [{ name: 'LOGIN', valueFrom: { secretKeyRef: { name: SHOP_SECRET, key: 'user' } } }],
          volumeMounts: [{ name: 'login', mountPath: '/login', readOnly: true }],
        },
      ],
    },
  },
};
