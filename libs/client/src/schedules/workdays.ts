import { callUnary } from '@synod/rpc';
import type { WireWorkdaySet } from '@synod/wire';
import { rejectBadArguments, type MethodRules } from '../arguments/check-arguments.js';
import { WORKDAY_CALLS } from '../arguments/group-rules.js';
import type { CallOptions, Calls } from '../connection/calls.js';
import { checked, invalid, required } from '../convert/checks.js';
import { warningsField } from '../convert/warnings.js';
import { clientError } from '../errors.js';
import type { ChangeWarnings } from './schedule-types.js';

/** Says which days are working days. */
export interface WorkdaysSpec {
  /** The days of the week that are working days, from `mon` to `sun`. Defaults to Monday to Friday. */
  readonly weekdays?: readonly string[];
  /** Dates that are not working days, such as `2026-12-25`. */
  readonly except?: readonly string[];
  /** Dates that are working days, whatever their day of the week. */
  readonly also?: readonly string[];
}

/** A named set of working days, as the cluster returns it. */
export interface WorkdaySet {
  readonly name: string;
  readonly spec: Required<WorkdaysSpec>;
  /** The set that `synod apply` has put these working days in, if any. */
  readonly set?: string | undefined;
}

/** Manages the named sets of working days that schedules refer to. Available as `client.workdays`. */
export class Workdays {
  static {
    rejectBadArguments(this.prototype, WORKDAY_CALLS satisfies MethodRules<Workdays>);
  }

  /** @internal Use `client.workdays`. */
  constructor(private readonly calls: Calls) {}

  /** Creates a set or replaces its days. `change` is `created`, `updated` or `unchanged`. */
  async set(
    name: string,
    spec: WorkdaysSpec,
    options: CallOptions = {},
  ): Promise<{ readonly change: string } & ChangeWarnings> {
    const request = setWorkdaysRequest(name, spec);
    const { change, warnings } = await this.calls.change(
      ({ schedules }, once) => callUnary(schedules, 'setWorkdays', request, once),
      options,
    );
    return { change, ...warningsField(warnings) };
  }

  /**
   * Returns a set.
   * @throws SynodClientError `notFound` if the set doesn't exist
   */
  async get(name: string, options: CallOptions = {}): Promise<WorkdaySet> {
    const { workdays } = await this.calls.withFailover(
      ({ schedules }, once) => callUnary(schedules, 'getWorkdays', { name }, once),
      options,
    );
    if (workdays === null) throw clientError('internal', 'the coordinator answered without a set of working days');
    return fromWire(workdays);
  }

  /** Returns all sets, sorted by name. */
  async list(options: CallOptions = {}): Promise<readonly WorkdaySet[]> {
    const { workdays } = await this.calls.withFailover(
      ({ schedules }, once) => callUnary(schedules, 'listWorkdays', {}, once),
      options,
    );
    return workdays.map(fromWire);
  }

  /**
   * Deletes a set.
   * @throws SynodClientError `failedPrecondition` while a schedule uses the set
   */
  async delete(name: string, options: CallOptions = {}): Promise<void> {
    await this.calls.change(({ schedules }, once) => callUnary(schedules, 'deleteWorkdays', { name }, once), options);
  }
}

/**
 * Builds the request that sets working days. @throws SynodClientError `invalidArgument`
 * @internal
 */
export function setWorkdaysRequest(name: string, spec: WorkdaysSpec) {
  const { weekdays, except = [], also = [] } = checked('WorkdaysSpec', required(spec, 'spec'));
  // The cluster can't tell an empty list from a missing one, and would take it for Monday to Friday.
  if (weekdays?.length === 0) throw invalid('weekdays', 'is empty: name at least one day');
  return { name, spec: { weekdays: [...(weekdays ?? [])], except: [...except], also: [...also] } };
}

function fromWire({ name, spec, set }: WireWorkdaySet): WorkdaySet {
  const { weekdays = [], except = [], also = [] } = spec ?? {};
  return { name, spec: { weekdays, except, also }, ...(set === undefined ? {} : { set }) };
}
