// Original file: synod/v1/schedule_service.proto

import type { RefusedDelivery as _synod_v1_RefusedDelivery, RefusedDelivery__Output as _synod_v1_RefusedDelivery__Output } from '../../synod/v1/RefusedDelivery.js';
import type { UnverifiedDeliveries as _synod_v1_UnverifiedDeliveries, UnverifiedDeliveries__Output as _synod_v1_UnverifiedDeliveries__Output } from '../../synod/v1/UnverifiedDeliveries.js';
import type { Long } from '@grpc/proto-loader';

export interface WebhookRefusals {
  'deliveries'?: readonly (_synod_v1_RefusedDelivery)[] | undefined;
  'dropped'?: (number | string | Long) | undefined;
  'unverified'?: readonly (_synod_v1_UnverifiedDeliveries)[] | undefined;
  'missingCoordinators'?: readonly (string)[] | undefined;
}

export interface WebhookRefusals__Output {
  'deliveries': (_synod_v1_RefusedDelivery__Output)[];
  'dropped': (string);
  'unverified': (_synod_v1_UnverifiedDeliveries__Output)[];
  'missingCoordinators': (string)[];
}
