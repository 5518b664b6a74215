// What a launcher and the runtime in a pod agree on. The scripts in `pod-scripts` use the same paths.

/** The volume that holds the runtime and the attempt's files. */
export const POD_ROOT = '/synod';
export const RUNTIME_DIRECTORY = `${POD_ROOT}/runtime`;
/** The pod's Secret, with the next two files. */
export const SECRET_DIRECTORY = `${POD_ROOT}/credential`;
export const SETTINGS_FILE = 'settings.json';
/** The authority of the coordinators' certificates. Absent in a cluster without TLS. */
export const CA_FILE = 'ca.crt';
/** The variable that names the pod's node. */
export const NODE_VARIABLE = 'SYNOD_POD_NODE';

export interface PodSettings {
  /** The pod's name, which is its worker id. */
  readonly name: string;
  readonly credential: string;
  readonly coordinators: readonly string[];
  readonly insecure: boolean;
}
