// Original file: synod/v1/paxos_service.proto

import type { WebhookRefusals as _synod_v1_WebhookRefusals, WebhookRefusals__Output as _synod_v1_WebhookRefusals__Output } from '../../synod/v1/WebhookRefusals.js';
import type { UnverifiedDeliveries as _synod_v1_UnverifiedDeliveries, UnverifiedDeliveries__Output as _synod_v1_UnverifiedDeliveries__Output } from '../../synod/v1/UnverifiedDeliveries.js';

export interface FetchWebhookRefusalsResponse {
  'unrecorded'?: readonly (_synod_v1_WebhookRefusals)[] | undefined;
  'unverified'?: readonly (_synod_v1_UnverifiedDeliveries)[] | undefined;
}

export interface FetchWebhookRefusalsResponse__Output {
  'unrecorded': (_synod_v1_WebhookRefusals__Output)[];
  'unverified': (_synod_v1_UnverifiedDeliveries__Output)[];
}
