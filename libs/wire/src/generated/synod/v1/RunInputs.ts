// Original file: synod/v1/agent_service.proto

import type { ParameterValue as _synod_v1_ParameterValue, ParameterValue__Output as _synod_v1_ParameterValue__Output } from '../../synod/v1/ParameterValue.js';
import type { WebhookDelivery as _synod_v1_WebhookDelivery, WebhookDelivery__Output as _synod_v1_WebhookDelivery__Output } from '../../synod/v1/WebhookDelivery.js';
import type { Long } from '@grpc/proto-loader';

export interface RunInputs {
  'params'?: readonly (_synod_v1_ParameterValue)[] | undefined;
  'date'?: (string) | undefined;
  'webhook'?: (_synod_v1_WebhookDelivery | null) | undefined;
  'scheduleId'?: (string) | undefined;
  'nominalMs'?: (number | string | Long) | undefined;
  '_nominalMs'?: "nominalMs" | undefined;
}

export interface RunInputs__Output {
  'params': (_synod_v1_ParameterValue__Output)[];
  'date': (string);
  'webhook': (_synod_v1_WebhookDelivery__Output | null);
  'scheduleId': (string);
  'nominalMs'?: (string);
  '_nominalMs'?: "nominalMs";
}
