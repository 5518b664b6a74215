// Original file: synod/v1/job.proto

import type { ExecLimits as _synod_v1_ExecLimits, ExecLimits__Output as _synod_v1_ExecLimits__Output } from '../../synod/v1/ExecLimits.js';
import type { Bundle as _synod_v1_Bundle, Bundle__Output as _synod_v1_Bundle__Output } from '../../synod/v1/Bundle.js';
import type { RemoteFile as _synod_v1_RemoteFile, RemoteFile__Output as _synod_v1_RemoteFile__Output } from '../../synod/v1/RemoteFile.js';
import type { PullPolicy as _synod_v1_PullPolicy, PullPolicy__Output as _synod_v1_PullPolicy__Output } from '../../synod/v1/PullPolicy.js';
import type { Mount as _synod_v1_Mount, Mount__Output as _synod_v1_Mount__Output } from '../../synod/v1/Mount.js';
import type { ContainerNetwork as _synod_v1_ContainerNetwork, ContainerNetwork__Output as _synod_v1_ContainerNetwork__Output } from '../../synod/v1/ContainerNetwork.js';

export interface ExecTask {
  'command'?: (string) | undefined;
  'args'?: readonly (string)[] | undefined;
  'env'?: ({[key: string]: string}) | undefined;
  'cwd'?: (string) | undefined;
  'stdin'?: (Buffer | Uint8Array | string) | undefined;
  'user'?: (string) | undefined;
  'limits'?: (_synod_v1_ExecLimits | null) | undefined;
  'secrets'?: ({[key: string]: string}) | undefined;
  'secretEnv'?: readonly (string)[] | undefined;
  'secretStdin'?: (boolean) | undefined;
  'script'?: (string) | undefined;
  'files'?: readonly (_synod_v1_Bundle)[] | undefined;
  'fetch'?: readonly (_synod_v1_RemoteFile)[] | undefined;
  'image'?: (string) | undefined;
  'pull'?: (_synod_v1_PullPolicy) | undefined;
  'mounts'?: readonly (_synod_v1_Mount)[] | undefined;
  'network'?: (_synod_v1_ContainerNetwork) | undefined;
  'outputs'?: readonly (string)[] | undefined;
  'podTemplate'?: (string) | undefined;
}

export interface ExecTask__Output {
  'command': (string);
  'args': (string)[];
  'env': ({[key: string]: string});
  'cwd': (string);
  'stdin': (Buffer);
  'user': (string);
  'limits': (_synod_v1_ExecLimits__Output | null);
  'secrets': ({[key: string]: string});
  'secretEnv': (string)[];
  'secretStdin': (boolean);
  'script': (string);
  'files': (_synod_v1_Bundle__Output)[];
  'fetch': (_synod_v1_RemoteFile__Output)[];
  'image': (string);
  'pull': (_synod_v1_PullPolicy__Output);
  'mounts': (_synod_v1_Mount__Output)[];
  'network': (_synod_v1_ContainerNetwork__Output);
  'outputs': (string)[];
  'podTemplate': (string);
}
