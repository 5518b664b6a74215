import { workerLeaseMs } from '@synod/rpc';
import { KILL_GRACE_DEFAULT_MS, LOST_AFTER_DEFAULT_MS } from '@synod/wire';
import type { WireAssignment, WireParameterValue } from '@synod/wire';
import { specFromWire } from '../../convert/spec.js';
import type { WebhookDelivery } from '../../schedules/schedule-types.js';
import type { JobSpec } from '../../types.js';
import type { HandlerContext } from '../handlers/context.js';
import { parseEarlierResults, withMaskedResults } from '../handlers/earlier-results.js';
import { typedValue } from '../handlers/parameters.js';

/** The exclusion key of a clean-up that may run beside its job's earlier handler. */
export function overtakingKey(jobId: string): string {
  return `${jobId} clean-up`;
}

const NO_PAYLOAD = new Uint8Array(0);

/**
 * What the cluster's assignment says about an attempt. A worker creates thousands of these objects per second, so their
 * costly properties are computed lazily.
 */
export class AttemptDetails {
  readonly jobId: string;
  readonly attempt: number;
  readonly fencingToken: string;
  readonly handlerName: string;
  /** Whether the attempt was assigned beyond the worker's capacity (ADR 0026). */
  readonly isPrefetched: boolean;
  /** Whether the cluster may recall this prefetched attempt. If it is given back, the next attempt has the same number. */
  readonly isRecallable: boolean;
  /** Two attempts with the same key never run at once. It is the job's id, except for a clean-up that overtakes. */
  readonly exclusionKey: string;
  /** Whether a clean-up may follow this attempt. */
  readonly hasCleanUp: boolean;
  /**
   * How long the attempt may keep running without contact with a coordinator. The time counts from the sending of the
   * last heartbeat that was acknowledged. Infinity for an at-least-once job, which never has to stop for this reason.
   */
  readonly leaseMs: number;
  /** The lease that follows from the job's `lostAfterMs`. After a longer silence, even an at-least-once attempt is lost. */
  readonly nominalLeaseMs: number;
  readonly killGraceMs: number;
  readonly arrayIndex: number | undefined;
  readonly arraySize: number | undefined;
  readonly item: string | undefined;
  readonly gpus: readonly number[];
  private earlier: HandlerContext['results'] | undefined;

  constructor(protected readonly assignment: WireAssignment) {
    const { jobId, attempt, fencingToken, spec, part } = assignment;
    this.jobId = jobId;
    this.attempt = attempt;
    this.fencingToken = fencingToken;
    this.handlerName = spec?.handler?.handler ?? '';
    this.isPrefetched = assignment.prefetched;
    this.isRecallable = assignment.recallable === true;
    this.exclusionKey = assignment.overtakes ? overtakingKey(jobId) : jobId;
    this.hasCleanUp = assignment.cleansUpAfterTimeout === true;
    const leftAlone = spec?.mode === 'EXECUTION_MODE_AT_LEAST_ONCE';
    this.nominalLeaseMs = workerLeaseMs(spec?.lostAfterMs || LOST_AFTER_DEFAULT_MS);
    this.leaseMs = leftAlone ? Infinity : this.nominalLeaseMs;
    this.killGraceMs = spec?.killGraceMs ?? KILL_GRACE_DEFAULT_MS;
    this.arraySize = part?.size || undefined;
    this.arrayIndex = this.arraySize === undefined ? undefined : part?.index;
    this.item = part?.item;
    this.gpus = assignment.gpus;
  }

  /** Empty until the attempt has loaded its inputs, if the payload is in the value store. */
  get payload(): Uint8Array {
    return this.assignment.spec?.handler?.payload ?? NO_PAYLOAD;
  }

  /** Whether the cluster has a value store. */
  get hasStore(): boolean {
    return this.assignment.values;
  }

  get failures(): number {
    return this.assignment.failedAttempts;
  }

  get isLastTry(): boolean {
    return this.assignment.triesLeft === 1;
  }

  get cleansUp(): boolean {
    return this.assignment.cleansUp;
  }

  get isAtMostOnce(): boolean {
    return this.assignment.spec?.mode === 'EXECUTION_MODE_AT_MOST_ONCE';
  }

  get queue(): string {
    return this.assignment.spec?.queue ?? '';
  }

  get limitKey(): string | undefined {
    return this.assignment.spec?.limitKey || undefined;
  }

  get priority(): number {
    return this.assignment.spec?.priority ?? 0;
  }

  get labels(): Readonly<Record<string, string>> {
    return this.assignment.spec?.labels ?? {};
  }

  get parentId(): string | undefined {
    return this.assignment.part?.parent || undefined;
  }

  get outermostId(): string | undefined {
    return this.assignment.part?.outermost || undefined;
  }

  get spec(): JobSpec {
    if (this.assignment.spec === null) return { handler: { handler: '' } };
    return specFromWire(this.assignment.spec);
  }

  get results(): HandlerContext['results'] {
    const { part } = this.assignment;
    this.earlier ??= part ? withMaskedResults(parseEarlierResults(part.results), part.maskedResults) : {};
    return this.earlier;
  }

  get resultTexts(): HandlerContext['resultTexts'] {
    const { part } = this.assignment;
    return part ? withMaskedResults(part.results, part.maskedResults) : {};
  }

  get params(): HandlerContext['params'] {
    return this.paramsAs(typedValue);
  }

  get paramTexts(): HandlerContext['paramTexts'] {
    return this.paramsAs(({ value }) => value);
  }

  private paramsAs<Value>(valueOf: (parameter: WireParameterValue) => Value): Record<string, Value> {
    const params = this.assignment.inputs?.params ?? [];
    // Most jobs have no parameters, and `fromEntries` is slow even then.
    return params.length === 0
      ? {}
      : Object.fromEntries(params.map((parameter) => [parameter.name, valueOf(parameter)]));
  }

  get date(): string | undefined {
    return this.assignment.inputs?.date || undefined;
  }

  get scheduleId(): string | undefined {
    return this.assignment.inputs?.scheduleId || undefined;
  }

  get nominalMs(): number | undefined {
    const nominalMs = this.assignment.inputs?.nominalMs;
    return nominalMs === undefined ? undefined : Number(nominalMs);
  }

  get webhook(): WebhookDelivery | undefined {
    return this.assignment.inputs?.webhook ?? undefined;
  }
}
