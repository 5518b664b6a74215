// Original file: synod/v1/schedule_service.proto

export const WebhookSkipAnswer = {
  WEBHOOK_SKIP_ANSWER_UNSPECIFIED: 'WEBHOOK_SKIP_ANSWER_UNSPECIFIED',
  WEBHOOK_SKIP_ANSWER_ACKNOWLEDGE: 'WEBHOOK_SKIP_ANSWER_ACKNOWLEDGE',
  WEBHOOK_SKIP_ANSWER_REFUSE: 'WEBHOOK_SKIP_ANSWER_REFUSE',
} as const;

export type WebhookSkipAnswer =
  | 'WEBHOOK_SKIP_ANSWER_UNSPECIFIED'
  | 0
  | 'WEBHOOK_SKIP_ANSWER_ACKNOWLEDGE'
  | 1
  | 'WEBHOOK_SKIP_ANSWER_REFUSE'
  | 2

export type WebhookSkipAnswer__Output = typeof WebhookSkipAnswer[keyof typeof WebhookSkipAnswer]
