// The configuration files of the programs on a guest that is a Kubernetes node.
import { PAUSE_IMAGE } from './node-images.js';

/** The API server connects to a node by its name, and this name leads it to the tunnel. */
export const NODE_NAME = 'localhost';
/** This address exists only inside the guest. */
export const NODE_IP = '198.18.0.1';
export const SETTINGS = '/etc/kubernetes';

const CONTAINERD = `version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${PAUSE_IMAGE}"
disable_apparmor = true
stats_collect_period = 600
cni = { bin_dir = "/usr/lib/cni", conf_dir = "${SETTINGS}" }
`;

const POD_NETWORK = {
  cniVersion: '1.0.0',
  name: 'pods',
  plugins: [{ type: 'ptp', ipam: { type: 'host-local', subnet: '198.18.1.0/24', routes: [{ dst: '0.0.0.0/0' }] } }],
};

/** As in many clusters, the name of a replaced pod can lead to its old address for 30 seconds. */
const COREDNS = `. {
  bind ${NODE_IP}
  errors
  kubernetes cluster.local {
    kubeconfig ${SETTINGS}/kubeconfig test
    ttl 30
  }
  cache 30
}
`;

/** Returns the contents of the files in {@link SETTINGS}, by name. */
export function nodeSettings(kubeletPort: number): Record<string, string> {
  const kubelet = {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    port: kubeletPort,
    authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
    authorization: { mode: 'AlwaysAllow' },
    // The kubelet would otherwise generate RSA keys, which is slow under emulation.
    tlsCertFile: `${SETTINGS}/kubelet.crt`,
    tlsPrivateKeyFile: `${SETTINGS}/kubelet.key`,
    // By default, the kubelet may need three minutes to notice that a pod has filled a volume.
    volumeStatsAggPeriod: '15s',
    clusterDNS: [NODE_IP],
    clusterDomain: 'cluster.local',
  };
  return {
    'containerd.toml': CONTAINERD,
    'pods.conflist': JSON.stringify(POD_NETWORK),
    Corefile: COREDNS,
    'kubelet.yaml': JSON.stringify(kubelet),
  };
}
