// Original file: synod/v1/cluster_service.proto


export interface MemberValueStore {
  'location'?: (string) | undefined;
  'markers'?: readonly (string)[] | undefined;
  'problem'?: (string) | undefined;
}

export interface MemberValueStore__Output {
  'location': (string);
  'markers': (string)[];
  'problem': (string);
}
