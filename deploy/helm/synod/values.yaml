# docs/operating/kubernetes.md explains how to build the images, and how to install and operate the chart.

# A parent chart may set `enabled` for its `condition`. A default here would override the parent's other conditions and tags.

# Replaces `synod` in names and labels, which keeps two copies in one parent chart apart. Never change it after installing.
nameOverride: ''
# The start of all names, at most 35 characters. By default it is derived from the name of the release.
fullnameOverride: ''
clusterDomain: cluster.local
# Names no user or group in any pod, as OpenShift demands. The platform must then set `runAsUser` and `fsGroup`, which
# plain Kubernetes doesn't do. This turns `agents.runAsRoot` off.
platformUser: false

image:
  # Where you pushed the images, such as REGISTRY/team. Leave it empty for images that are loaded onto the nodes.
  registry: ''
  # By default, the version of the chart's application. Quote it, because YAML reads 1.10 as 1.1.
  tag: ''
  pullPolicy: IfNotPresent
  # For example: [{ name: registry-login }]
  pullSecrets: []

coordinators:
  image: synod-coordinator
  replicas: 3
  storage:
    size: 10Gi
    # By default, the cluster's default class. It needs a block device whose flushes are durable, not NFS.
    className: ''
  # `required` gives each coordinator a node of its own. `preferred` also starts on fewer nodes than coordinators.
  antiAffinity: preferred
  resources:
    requests: { cpu: 250m, memory: 512Mi }
  # More flags and variables; see docs/reference/configuration.md.
  extraArgs: []
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ''
  serviceAccountName: ''

# The store for large payloads, results and output files; see docs/operating/value-store.md.
valueStore:
  # s3://BUCKET/PREFIX, or the path of a ReadWriteMany volume in `coordinators.extraVolumeMounts`. By default there is none.
  location: ''
  # A Secret whose keys become variables of the coordinators: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and
  # AWS_ENDPOINT_URL. Leave it empty if `coordinators.serviceAccountName` has a role for the bucket.
  existingSecret: ''

agents:
  # Jobs run inside this image, so extend it with the tools that they need.
  image: synod-worker-agent
  replicas: 2
  # How many jobs an agent runs at once.
  capacity: 4
  # How long the jobs of a terminating agent may take to finish, before they are stopped and run elsewhere.
  drainSeconds: 600
  # An agent that is root runs its jobs as another user, who can't read the agent's key. Without root, the pods meet the
  # `restricted` Pod Security level, but jobs can read the key and act as any agent.
  runAsRoot: true
  # Without `limits.memory`, the limit is 2Gi, or `requests.memory` if that is more. Without `requests.memory`,
  # Kubernetes requests the whole limit. Without a request or limit for `ephemeral-storage`, the chart requests what the
  # agent's --cache-bytes, --keep-bytes and --output-bytes let it fill: about 7Gi by default, with a cache of 5Gi.
  resources:
    requests: { cpu: 250m }
  # Above this share of the memory limit, the agent kills its largest job, before Kubernetes kills all of them.
  maxMemoryPercent: 90
  # Scales the agents with KEDA instead of `replicas`. It needs `serviceMonitor`.
  autoscaling:
    enabled: false
    prometheusUrl: ''
    # If that Prometheus has the metrics of several Kubernetes clusters, the value of the label `cluster` for this one.
    cluster: ''
    # A regular expression for the queues whose jobs these agents run.
    queues: '.+'
    minReplicas: 1
    maxReplicas: 10
  extraArgs: []
  # Jobs inherit these variables too, except for the agent's own options.
  extraEnv: []
  # Further variables that jobs inherit, such as those of your image or of a workload identity: [JAVA_HOME, 'AWS_*'].
  keepEnv: []
  extraVolumes: []
  extraVolumeMounts: []
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ''
  # Jobs get this account's token. Without an account, no token is mounted.
  serviceAccountName: ''

# Runs each job that has an image in a pod of its own; see docs/operating/pods.md.
pods:
  # Starts the launchers, which create those pods, and opens port 7701, at which the pods call the coordinators.
  enabled: false
  # The namespace of the jobs' pods. By default, the release's namespace with the suffix `-pods`. It needs its own copy
  # of each Secret in `image.pullSecrets`.
  namespace: ''
  # Creates the namespace with the Pod Security level `restricted`. Turn this off for a namespace that you manage.
  createNamespace: true
  # Settings for the jobs' pods, by name. The template `default` always exists, and all queues may use it unless it has
  # `queues`. For example: { gpu: { queues: [training], spec: { nodeSelector: { pool: gpu } } } }
  # A template with a `namespace` runs its pods there. That namespace must exist, and needs the pull secrets too. The
  # launchers, and whoever may submit to the template's queues, get access to it: read the guide first.
  templates: {}
  # How many launchers run.
  replicas: 2
  # How many pods may wait or run at once, for each launcher.
  capacity: 100
  # How long a job may wait for its pod to start.
  startTimeout: 15m
  # Labels that jobs can ask for, as they do for an agent's. The pods' Kubernetes labels belong in a template.
  labels: {}
  # Settings for the launchers' own pods, which don't apply to the jobs' pods.
  launcher:
    # Each job's pod also copies Synod's runtime from this image.
    image: synod-worker-agent
    resources:
      requests: { cpu: 50m, memory: 128Mi }
    extraArgs: []
    podAnnotations: {}
    podLabels: {}
    nodeSelector: {}
    tolerations: []
    priorityClassName: ''

service:
  type: ClusterIP
  # `PreferDualStack` gives the Service both an IPv4 and an IPv6 address. By default, it has the cluster's primary family.
  ipFamilyPolicy: ''
  annotations: {}

tls:
  # Who writes the Secrets with the certificates: `synod`, `cert-manager`, or you (`existing`).
  source: synod
  # More DNS names by which clients reach the coordinators.
  extraHosts: []
  validDays: 365
  synod:
    image: synod-cli
    # When new certificates are issued, besides at each `helm upgrade`.
    renewalSchedule: '17 3 * * 0'
    nodeSelector: {}
    tolerations: []
  certManager:
    # For example: { kind: ClusterIssuer, name: internal-ca }. By default, the chart creates an authority of its own.
    issuerRef: {}

secretsKey:
  # Who writes the Secret NAME-secrets-key, with the key for named secrets: `synod`, you (`existing`), or nobody (`none`).
  source: synod

sso:
  # Opens port 7701 for callers that have a token or sign in, but have no client certificate. It also mounts the
  # coordinators' service account token, which a provider with `inCluster` needs. `synod sso set` declares the providers.
  enabled: false

# Scrapes the coordinators and the launchers with the Prometheus Operator.
serviceMonitor:
  enabled: false
  # A Secret whose key `token` holds an access token with the role reader.
  tokenSecret: ''
  interval: 15s
  labels: {}
