// Original file: synod/v1/schedule_service.proto


export interface ListSchedulesRequest {
  'pageSize'?: (number) | undefined;
  'pageToken'?: (string) | undefined;
  'prefix'?: (string) | undefined;
  'queue'?: (string) | undefined;
  'handler'?: (string) | undefined;
  '_prefix'?: "prefix" | undefined;
  '_queue'?: "queue" | undefined;
  '_handler'?: "handler" | undefined;
}

export interface ListSchedulesRequest__Output {
  'pageSize': (number);
  'pageToken': (string);
  'prefix'?: (string);
  'queue'?: (string);
  'handler'?: (string);
  '_prefix'?: "prefix";
  '_queue'?: "queue";
  '_handler'?: "handler";
}
