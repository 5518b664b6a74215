import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { DeleteSecretRequest as _synod_v1_DeleteSecretRequest, DeleteSecretRequest__Output as _synod_v1_DeleteSecretRequest__Output } from './synod/v1/DeleteSecretRequest.js';
import type { DeleteSecretResponse as _synod_v1_DeleteSecretResponse, DeleteSecretResponse__Output as _synod_v1_DeleteSecretResponse__Output } from './synod/v1/DeleteSecretResponse.js';
import type { ListSecretsRequest as _synod_v1_ListSecretsRequest, ListSecretsRequest__Output as _synod_v1_ListSecretsRequest__Output } from './synod/v1/ListSecretsRequest.js';
import type { ListSecretsResponse as _synod_v1_ListSecretsResponse, ListSecretsResponse__Output as _synod_v1_ListSecretsResponse__Output } from './synod/v1/ListSecretsResponse.js';
import type { RekeySecretsRequest as _synod_v1_RekeySecretsRequest, RekeySecretsRequest__Output as _synod_v1_RekeySecretsRequest__Output } from './synod/v1/RekeySecretsRequest.js';
import type { RekeySecretsResponse as _synod_v1_RekeySecretsResponse, RekeySecretsResponse__Output as _synod_v1_RekeySecretsResponse__Output } from './synod/v1/RekeySecretsResponse.js';
import type { Secret as _synod_v1_Secret, Secret__Output as _synod_v1_Secret__Output } from './synod/v1/Secret.js';
import type { SecretServiceClient as _synod_v1_SecretServiceClient, SecretServiceDefinition as _synod_v1_SecretServiceDefinition } from './synod/v1/SecretService.js';
import type { SetSecretRequest as _synod_v1_SetSecretRequest, SetSecretRequest__Output as _synod_v1_SetSecretRequest__Output } from './synod/v1/SetSecretRequest.js';
import type { SetSecretResponse as _synod_v1_SetSecretResponse, SetSecretResponse__Output as _synod_v1_SetSecretResponse__Output } from './synod/v1/SetSecretResponse.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  synod: {
    v1: {
      DeleteSecretRequest: MessageTypeDefinition<_synod_v1_DeleteSecretRequest, _synod_v1_DeleteSecretRequest__Output>
      DeleteSecretResponse: MessageTypeDefinition<_synod_v1_DeleteSecretResponse, _synod_v1_DeleteSecretResponse__Output>
      ListSecretsRequest: MessageTypeDefinition<_synod_v1_ListSecretsRequest, _synod_v1_ListSecretsRequest__Output>
      ListSecretsResponse: MessageTypeDefinition<_synod_v1_ListSecretsResponse, _synod_v1_ListSecretsResponse__Output>
      RekeySecretsRequest: MessageTypeDefinition<_synod_v1_RekeySecretsRequest, _synod_v1_RekeySecretsRequest__Output>
      RekeySecretsResponse: MessageTypeDefinition<_synod_v1_RekeySecretsResponse, _synod_v1_RekeySecretsResponse__Output>
      Secret: MessageTypeDefinition<_synod_v1_Secret, _synod_v1_Secret__Output>
      SecretService: SubtypeConstructor<typeof grpc.Client, _synod_v1_SecretServiceClient> & { service: _synod_v1_SecretServiceDefinition }
      SetSecretRequest: MessageTypeDefinition<_synod_v1_SetSecretRequest, _synod_v1_SetSecretRequest__Output>
      SetSecretResponse: MessageTypeDefinition<_synod_v1_SetSecretResponse, _synod_v1_SetSecretResponse__Output>
    }
  }
}

