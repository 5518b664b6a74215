import { DEFINITION_KINDS, definitionKey } from '@synod/jobs';
import type { ApplyTerms, DefinitionId, DefinitionKind, DeleteDefinition } from '@synod/jobs';
import type {
  WireApplyDefinitionRequest,
  WireDefinition,
  WirePlanDefinitionsRequest,
  WirePruneDefinitionRequest,
} from '@synod/wire';
import { deleteScheduleFromWire } from '../schedules/schedules.js';
import { notificationNameFromWire } from './notifications.js';
import { limitNameFromWire } from '../jobs/named-limits.js';
import { resetQueueFromWire } from '../jobs/queues.js';
import { SCHEDULE_ID_RULE } from '../validation/rules.js';
import { shown, Violations } from '../validation/violations.js';
import { workdaysNameFromWire } from '../schedules/workdays.js';

// Validates DefinitionService requests. Each function throws `invalidRequest`. The specs of the definitions are
// validated by the functions of their own services.

const SET_RULE = { ...SCHEDULE_ID_RULE, required: false };
/** The kinds that {@link ApplyTerms} pause at creation. A schedule's own command pauses it. */
const PAUSED_BY_TERMS: readonly DefinitionKind[] = ['queue', 'limit'];

/** A definition of a request, of which only the kind and the set are validated. */
export interface GivenDefinition extends DefinitionId {
  readonly wire: WireDefinition;
  /** The definition's path in the request, such as `definitions[3]`. */
  readonly path: string;
}

export function planDefinitionsFromWire(request: WirePlanDefinitionsRequest): {
  readonly definitions: readonly GivenDefinition[];
  readonly pruneSet: string;
} {
  const violations = new Violations();
  const pruneSet = violations.text('', 'prune_set', request.pruneSet, SET_RULE);
  if (pruneSet !== '' && request.definitions.length === 0 && !request.allowEmpty) {
    violations.add('', 'definitions', 'is empty, which would delete the whole set: set allow_empty to do that');
  }
  const firstPaths = new Map<string, string>();
  const definitions = request.definitions.map((wire, index) => {
    const definition = readDefinition(wire, `definitions[${index}]`, violations);
    const first = firstPaths.get(definitionKey(definition));
    if (first === undefined) firstPaths.set(definitionKey(definition), definition.path);
    else violations.add(definition.path, 'name', `is also the name of ${first}: keep one of them`);
    return definition;
  });
  violations.throwIfAny();
  return { definitions, pruneSet };
}

export function applyDefinitionFromWire(request: WireApplyDefinitionRequest): {
  readonly definition: GivenDefinition;
  readonly terms: ApplyTerms;
} {
  const violations = new Violations();
  if (!request.definition) violations.add('', 'definition', 'is missing: say what to apply');
  violations.throwIfAny();
  const definition = readDefinition(request.definition as WireDefinition, 'definition', violations);
  const { set, paused } = definition.wire;
  const terms = {
    ...readGuards(request, violations),
    set,
    pausesQueue: paused && PAUSED_BY_TERMS.includes(definition.kind),
  };
  violations.throwIfAny();
  return { definition, terms };
}

export function pruneDefinitionFromWire(request: WirePruneDefinitionRequest): DeleteDefinition {
  const violations = new Violations();
  const kind = DEFINITION_KINDS.find((known) => known === request.kind);
  if (kind === undefined) {
    violations.add('', 'kind', `must be one of ${DEFINITION_KINDS.join(', ')}, not ${shown(request.kind)}`);
  }
  const set = violations.text('', 'set', request.set, SCHEDULE_ID_RULE);
  const apply = { ...readGuards(request, violations), set, pausesQueue: false };
  violations.throwIfAny();
  return { ...deletionOf({ kind: kind ?? 'schedule', name: request.name }), apply };
}

/** Returns the command that deletes a definition. */
export function deletionOf({ kind, name }: DefinitionId): DeleteDefinition {
  if (kind === 'workdays') return { type: 'deleteWorkdays', name: workdaysNameFromWire({ name }) };
  if (kind === 'limit') return { type: 'deleteLimit', name: limitNameFromWire({ name }), force: false };
  if (kind === 'notification') return { type: 'deleteNotification', name: notificationNameFromWire({ name }) };
  return kind === 'queue' ? resetQueueFromWire({ queue: name }) : deleteScheduleFromWire({ scheduleId: name });
}

function readDefinition(wire: WireDefinition, path: string, violations: Violations): GivenDefinition {
  const [kind, otherKind] = DEFINITION_KINDS.filter((known) => wire[known]);
  if (kind === undefined || otherKind !== undefined) {
    violations.add(path, '', `needs exactly one of ${DEFINITION_KINDS.join(', ')}`);
  }
  violations.text(path, 'set', wire.set, SET_RULE);
  return { kind: kind ?? 'schedule', name: wire.name, wire, path };
}

function readGuards(
  { ifRevision, force }: { readonly ifRevision?: string; readonly force: boolean },
  violations: Violations,
): Pick<ApplyTerms, 'ifRevision' | 'force'> {
  return {
    force: violations.flag('', 'force', force),
    ...(ifRevision === undefined ? {} : { ifRevision: violations.unsigned('', 'if_revision', ifRevision) }),
  };
}
