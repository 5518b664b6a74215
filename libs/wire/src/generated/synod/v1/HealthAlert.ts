// Original file: synod/v1/cluster_service.proto


export interface HealthAlert {
  'source'?: (string) | undefined;
  'message'?: (string) | undefined;
  'workerId'?: (string) | undefined;
  '_workerId'?: "workerId" | undefined;
}

export interface HealthAlert__Output {
  'source': (string);
  'message': (string);
  'workerId'?: (string);
  '_workerId'?: "workerId";
}
