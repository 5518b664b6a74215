import { callUnary, knownFieldsMetadata } from '@synod/rpc';
import { readPlanDefinitionsResponse } from '@synod/wire';
import { rejectBadArguments, type MethodRules } from '../arguments/check-arguments.js';
import { DEFINITION_CALLS } from '../arguments/group-rules.js';
import type { CallOptions, Calls } from '../connection/calls.js';
import { checked, within } from '../convert/checks.js';
import { changeFromWire, definitionToWire } from '../convert/definition.js';
import type { AppliedDefinition, Definition, DefinitionChange, DefinitionKind } from './definition-types.js';
import { sendSpecs } from '../stored-values/send-specs.js';

/** Each try of `plan`, and its default deadline, get this much time for each definition that must be validated. */
const PLAN_TRY_MS_PER_DEFINITION = 5;

export interface PlanDefinitionsOptions extends CallOptions {
  /** If set, the plan also deletes the definitions of this set that are not among the given ones. */
  readonly pruneSet?: string | undefined;
  /** If true, the list of definitions may be empty, which plans to delete all of `pruneSet`. */
  readonly allowEmpty?: boolean | undefined;
}

export interface ApplyOptions extends CallOptions {
  /** If set, the call rejects with `aborted` unless this is still the `revision` that `plan` returned. */
  readonly ifRevision?: number | undefined;
  /** If true, the change is made despite a conflict. */
  readonly force?: boolean | undefined;
}

/**
 * Manages schedules, queues, named limits, sets of working days and notifications declaratively, as `synod apply` does.
 * Available as `client.definitions`. Get a `plan`, and then carry out its changes in order, with `apply` and `prune`.
 * All calls are safe to repeat, and are retried automatically.
 */
export class Definitions {
  static {
    rejectBadArguments(this.prototype, DEFINITION_CALLS satisfies MethodRules<Definitions>);
  }

  /** @internal Use `client.definitions`. */
  constructor(
    private readonly calls: Calls,
    private readonly submitter: string,
  ) {}

  /** Compares definitions with those in the cluster, and checks whether they could be applied. Changes nothing. */
  async plan(
    definitions: readonly Definition[],
    { pruneSet = '', allowEmpty = false, ...options }: PlanDefinitionsOptions = {},
  ): Promise<readonly DefinitionChange[]> {
    const request = {
      definitions: definitions.map((definition, index) =>
        within(`definitions[${index}]`, () => definitionToWire(definition)),
      ),
      pruneSet,
      allowEmpty,
    };
    const specs = request.definitions.map(({ schedule }) => schedule?.job);
    const enoughMs = definitions.length * PLAN_TRY_MS_PER_DEFINITION;
    const response = await sendSpecs(this.calls, specs, { ...options, dryRun: true }, () =>
      this.calls.withFailover(
        ({ definitions: service }, once) =>
          callUnary(service, 'planDefinitions', request, {
            ...once,
            metadata: knownFieldsMetadata('ScheduleSpec', 'QueueSettings', 'LimitSettings'),
          }),
        { ...options, enoughMs, deadlineMs: options.deadlineMs ?? this.calls.deadlineMs + enoughMs },
      ),
    );
    return readPlanDefinitionsResponse(response).changes.map(changeFromWire);
  }

  /**
   * Creates or replaces one definition. Applying the same definition again changes nothing.
   * @throws SynodClientError `failedPrecondition` if there is a conflict
   */
  async apply(
    definition: Definition,
    { ifRevision, force = false, ...options }: ApplyOptions = {},
  ): Promise<AppliedDefinition> {
    const request = {
      ...checked('ApplyDefinitionRequest', { ifRevision, force, submitter: this.submitter }),
      definition: within('definition', () => definitionToWire(definition)),
    };
    const { change, generatedKey, nextTimes } = await sendSpecs(
      this.calls,
      [request.definition.schedule?.job],
      options,
      () =>
        this.calls.change(
          ({ definitions }, once) =>
            callUnary(definitions, 'applyDefinition', request, {
              ...once,
              metadata: knownFieldsMetadata('ScheduleSpec', 'QueueSettings', 'LimitSettings'),
            }),
          options,
        ),
    );
    return {
      change,
      ...(generatedKey === '' ? {} : { generatedKey }),
      ...(nextTimes && { nextTimes: { ...nextTimes, nominalMs: nextTimes.nominalMs.map(Number) } }),
    };
  }

  /**
   * Deletes one definition. `change` is `deleted`, or `unchanged` if there is no such definition.
   * @throws SynodClientError `failedPrecondition` if it doesn't belong to `set`, or if there is a conflict
   */
  async prune(
    { kind, name, set }: { readonly kind: DefinitionKind; readonly name: string; readonly set: string },
    { ifRevision, force = false, ...options }: ApplyOptions = {},
  ): Promise<{ readonly change: string }> {
    const request = checked('PruneDefinitionRequest', { kind, name, set, ifRevision, force });
    const { change } = await this.calls.change(
      ({ definitions }, once) => callUnary(definitions, 'pruneDefinition', request, once),
      options,
    );
    return { change };
  }
}
