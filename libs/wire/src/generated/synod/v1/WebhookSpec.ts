// Original file: synod/v1/schedule_service.proto

import type { WebhookVerification as _synod_v1_WebhookVerification, WebhookVerification__Output as _synod_v1_WebhookVerification__Output } from '../../synod/v1/WebhookVerification.js';
import type { WebhookSkipAnswer as _synod_v1_WebhookSkipAnswer, WebhookSkipAnswer__Output as _synod_v1_WebhookSkipAnswer__Output } from '../../synod/v1/WebhookSkipAnswer.js';
import type { Long } from '@grpc/proto-loader';

export interface WebhookSpec {
  'verify'?: (_synod_v1_WebhookVerification) | undefined;
  'key'?: (string) | undefined;
  'keyGraceMs'?: (number | string | Long) | undefined;
  'onSkip'?: (_synod_v1_WebhookSkipAnswer) | undefined;
}

export interface WebhookSpec__Output {
  'verify': (_synod_v1_WebhookVerification__Output);
  'key': (string);
  'keyGraceMs': (string);
  'onSkip': (_synod_v1_WebhookSkipAnswer__Output);
}
