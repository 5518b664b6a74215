// Original file: synod/v1/notification_service.proto


export interface TestedReceiver {
  'to'?: (string) | undefined;
  'error'?: (string) | undefined;
}

export interface TestedReceiver__Output {
  'to': (string);
  'error': (string);
}
