// Original file: synod/v1/cluster_service.proto


export interface MemberValueStore {
  'location'?: (string) | undefined;
  'markers'?: readonly (string)[] | undefined;
  'problem'?: (string) | undefined;
  'lostObjects'?: readonly (string)[] | undefined;
  'otherClusterRuns'?: (boolean) | undefined;
}

export interface MemberValueStore__Output {
  'location': (string);
  'markers': (string)[];
  'problem': (string);
  'lostObjects': (string)[];
  'otherClusterRuns': (boolean);
}
