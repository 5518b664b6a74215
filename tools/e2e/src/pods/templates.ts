export const BUSYBOX = 'images.test/busybox';

const ALL_QUEUES = ['*'];
const SECOND_CONTAINER = {
  name: 'proxy',
  image: BUSYBOX,
  command: ['sh', '-c', 'trap exit TERM; while :; do sleep 0.1; done'],
  securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
};
const FAILING_MIGRATION = { ...SECOND_CONTAINER, name: 'migrate', command: ['sh', '-c', 'echo no table; exit 1'] };
const WITH_SHARED_VOLUME = {
  securityContext: {
    runAsNonRoot: true,
    runAsUser: 1000,
    runAsGroup: 1000,
    fsGroup: 1000,
    seccompProfile: { type: 'RuntimeDefault' },
  },
  volumes: [{ name: 'shared', persistentVolumeClaim: { claimName: 'shared' } }],
  containers: [{ name: 'job', volumeMounts: [{ name: 'shared', mountPath: '/shared' }] }],
};

/** The launchers' pod templates, beside the default one. */
export const TEMPLATES = {
  shared: { queues: ALL_QUEUES, spec: WITH_SHARED_VOLUME },
  /** Its pods are unschedulable until the node has this label. */
  spare: { queues: ALL_QUEUES, spec: { ...WITH_SHARED_VOLUME, nodeSelector: { pool: 'spare' } } },
  /** Only its pods count towards a quota with the scope `Terminating`. */
  terminating: { queues: ALL_QUEUES, spec: { activeDeadlineSeconds: 3_600 } },
  meshed: { queues: ALL_QUEUES, spec: { containers: [SECOND_CONTAINER] } },
  migrating: { queues: ALL_QUEUES, spec: { initContainers: [FAILING_MIGRATION] } },
  payroll: { queues: ['payroll'] },
};
