// Original file: synod/v1/limit_service.proto

import type { LimitSettings as _synod_v1_LimitSettings, LimitSettings__Output as _synod_v1_LimitSettings__Output } from '../../synod/v1/LimitSettings.js';
import type { Long } from '@grpc/proto-loader';

export interface Limit {
  'name'?: (string) | undefined;
  'settings'?: (_synod_v1_LimitSettings | null) | undefined;
  'paused'?: (boolean) | undefined;
  'pauseReason'?: (string) | undefined;
  'pausedUntilMs'?: (number | string | Long) | undefined;
  'revision'?: (number | string | Long) | undefined;
  'ready'?: (number) | undefined;
  'running'?: (number) | undefined;
  'tokens'?: (number) | undefined;
  'nextTokenMs'?: (number | string | Long) | undefined;
  'configuredKeys'?: (number) | undefined;
  'set'?: (string) | undefined;
  '_pausedUntilMs'?: "pausedUntilMs" | undefined;
  '_tokens'?: "tokens" | undefined;
  '_nextTokenMs'?: "nextTokenMs" | undefined;
  '_set'?: "set" | undefined;
}

export interface Limit__Output {
  'name': (string);
  'settings': (_synod_v1_LimitSettings__Output | null);
  'paused': (boolean);
  'pauseReason': (string);
  'pausedUntilMs'?: (string);
  'revision': (string);
  'ready': (number);
  'running': (number);
  'tokens'?: (number);
  'nextTokenMs'?: (string);
  'configuredKeys': (number);
  'set'?: (string);
  '_pausedUntilMs'?: "pausedUntilMs";
  '_tokens'?: "tokens";
  '_nextTokenMs'?: "nextTokenMs";
  '_set'?: "set";
}
