import { toRpcError } from '@synod/rpc';
import type { RpcError } from '@synod/rpc';
import { Violation } from '../../common/violation.js';
import type { CountEvent } from '../../common/counts.js';
import type { WorkloadClients } from '../workload.js';
import { codecOf, encodeHead, WEBHOOK_CODEC } from './api.js';
import type { AnyCodec, CallHead, Method, RequestOf, ResponseOf, WebhookPost } from './api.js';

/** How often a client sends a request whose outcome it doesn't learn. */
const MAX_TRIES = 4;

const TRANSIENT = ['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'CANCELLED'];
/** The clients get in each other's way, so any of their requests may be refused with one of these statuses. */
const REFUSED = [
  'NOT_FOUND',
  'ALREADY_EXISTS',
  'FAILED_PRECONDITION',
  'ABORTED',
  'RESOURCE_EXHAUSTED',
  'PERMISSION_DENIED',
  'UNAUTHENTICATED',
];

/** Calls any coordinator. An answer that is neither a success nor an orderly refusal fails the run. */
export class ApiClient {
  constructor(
    private readonly clients: WorkloadClients,
    private readonly event: CountEvent,
  ) {}

  /** Returns undefined if the request was refused, or if no coordinator answered. */
  call<Name extends Method>(method: Name, request: RequestOf<Name>, token?: string) {
    return this.send({ method, token }, codecOf(method), request, REFUSED) as Promise<ResponseOf<Name> | undefined>;
  }

  /** Like `call`, for a request that is valid only for some jobs or schedules, which may have been replaced. */
  attempt<Name extends Method>(method: Name, request: RequestOf<Name>, timeoutMs?: number) {
    const refusals = [...REFUSED, 'INVALID_ARGUMENT'];
    return this.send({ method, timeoutMs }, codecOf(method), request, refusals) as Promise<
      ResponseOf<Name> | undefined
    >;
  }

  post(post: WebhookPost) {
    return this.send({ method: 'webhook' }, WEBHOOK_CODEC, post, REFUSED) as Promise<{ jobId?: string } | undefined>;
  }

  private async send(head: CallHead, codec: AnyCodec, request: unknown, refusals: readonly string[]): Promise<unknown> {
    const { callOnce, wait, random } = this.clients;
    for (let tries = 0; tries < MAX_TRIES; tries += 1) {
      try {
        const response = await callOnce(encodeHead(head), codec, request);
        this.event(`answered ${head.method}`);
        return response;
      } catch (error) {
        const failure = toRpcError(error);
        if (isTransient(failure)) {
          await wait(random.between(20, 300));
          continue;
        }
        if (!refusals.includes(failure.status)) {
          const detail = `${head.method}: ${failure.status} ${failure.reason} ${failure.message}`;
          throw new Violation('a request succeeds, or is refused for a known reason', detail);
        }
        this.event(`refused ${head.method} ${failure.reason}`);
        if ('limitedBy' in failure.facts.metadata) this.event('memoryFull');
        return undefined;
      }
    }
    return undefined;
  }
}

function isTransient({ status, reason }: RpcError): boolean {
  return TRANSIENT.includes(status) || reason === 'FEATURE_LEVEL_TOO_LOW' || reason === 'OVERLOADED';
}
