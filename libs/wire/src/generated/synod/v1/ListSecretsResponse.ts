// Original file: synod/v1/secret_service.proto

import type { Secret as _synod_v1_Secret, Secret__Output as _synod_v1_Secret__Output } from '../../synod/v1/Secret.js';

export interface ListSecretsResponse {
  'secrets'?: readonly (_synod_v1_Secret)[] | undefined;
}

export interface ListSecretsResponse__Output {
  'secrets': (_synod_v1_Secret__Output)[];
}
