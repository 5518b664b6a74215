// Original file: synod/v1/sso_service.proto


export interface SignInProvider {
  'name'?: (string) | undefined;
  'issuer'?: (string) | undefined;
  'forPeople'?: (boolean) | undefined;
}

export interface SignInProvider__Output {
  'name': (string);
  'issuer': (string);
  'forPeople': (boolean);
}
