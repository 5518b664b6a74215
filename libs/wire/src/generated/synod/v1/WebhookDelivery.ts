// Original file: synod/v1/agent_service.proto


export interface WebhookDelivery {
  'body'?: (Buffer | Uint8Array | string) | undefined;
  'deliveryId'?: (string) | undefined;
  'event'?: (string) | undefined;
  'contentType'?: (string) | undefined;
}

export interface WebhookDelivery__Output {
  'body': (Buffer);
  'deliveryId': (string);
  'event': (string);
  'contentType': (string);
}
