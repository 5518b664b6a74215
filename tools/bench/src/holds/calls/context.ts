import type { LocalCluster } from '@synod/e2e';
import type { Keep } from '../../peers/resources.js';
import type { Api } from '../api.js';
import type { RequestOf, ResponseOf, RpcName } from '../declared-rpcs.js';
import type { LargeJobs, Sizes } from '../large-state.js';
import type { Meter } from '../meter.js';

export interface Testbed {
  readonly cluster: LocalCluster;
  /** Makes calls without measuring them. */
  readonly api: Api;
  readonly sizes: Sizes;
  readonly largeJobs: LargeJobs;
  /** Where notifications may be sent. */
  readonly receiverUrl: string;
}

export interface CallContext<Name extends RpcName> extends Testbed {
  /** Makes one measured call of the RPC, and resolves with its last response. */
  readonly send: (description: string, ...requests: RequestOf<Name>[]) => Promise<ResponseOf<Name>>;
  /** Measures a call that `send` can't make, such as an endless stream. */
  readonly meter: Meter;
  /** Registers a resource that is stopped after the calls of this RPC. */
  readonly keep: Keep;
}

/** For each RPC, a function that prepares and sends its heaviest ordinary requests. */
export type Calls = { readonly [Name in RpcName]: (context: CallContext<Name>) => Promise<unknown> };
