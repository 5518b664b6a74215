// Original file: synod/v1/job.proto


export interface RemoteFile {
  'url'?: (string) | undefined;
  'sha256'?: (string) | undefined;
  'to'?: (string) | undefined;
  'executable'?: (boolean) | undefined;
}

export interface RemoteFile__Output {
  'url': (string);
  'sha256': (string);
  'to': (string);
  'executable': (boolean);
}
