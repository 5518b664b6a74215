import { applyDefinitionFromWire, planDefinitionsFromWire, pruneDefinitionFromWire } from '@synod/contracts';
import type { DefinitionCommand } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { WireNextTimesInput } from '@synod/wire';
import { READ, SUBMIT } from '../../api/access/permissions.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { checkMayChange } from './definition-access.js';
import { noteGeneratedKey } from '../writes/index.js';
import { generatedKeyOf, offeredKeyOf, prepareDefinition } from './definition-command.js';
import { planDefinitions } from './plan-definitions.js';
import type { PlanModules } from './plan-definitions.js';
import {
  nextTimes,
  proposeUnlessWaitsBreak,
  replyForCaller,
  ScheduleTimes,
  timingOfRecord,
} from '../schedules/index.js';

export type DefinitionRpcModules = PlanModules & Pick<RpcContext, 'view' | 'reads' | 'propose'>;

const SHOWN_TIMES = 3;

const EXAMPLE = {
  name: 'backup',
  set: 'production',
  schedule: { cron: '30 2 * * *', job: { queue: 'night', exec: { command: 'echo', args: ['good night'] } } },
};

/** The RPCs of DefinitionService. Each handler also checks the role that the kind of definition needs. */
export function definitionRpcs(modules: DefinitionRpcModules) {
  const { view, reads, propose } = modules;
  const change = async (command: DefinitionCommand, call: CallContext) => {
    checkMayChange(call, command);
    const reply = await propose(command, { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) }, call);
    return expectReply(replyForCaller(view, call, reply), 'definitionApplied').change;
  };
  const times = new ScheduleTimes(view);
  const nextTimesOf = async (scheduleId: string): Promise<WireNextTimesInput | undefined> => {
    const record = view.schedule(scheduleId);
    const timing = record && timingOfRecord(record.spec.timing);
    if (record === undefined || timing === undefined) return undefined;
    const nominalMs = await nextTimes(times.of(record), modules.wallMs(), SHOWN_TIMES);
    return { nominalMs, timeZone: timing.kind === 'cron' ? timing.timeZone : 'UTC', paused: record.paused };
  };
  return defineRpcs({
    planDefinitions: {
      permission: READ,
      http: {
        method: 'POST',
        path: '/v1/definitions:plan',
        tag: 'schedules',
        summary: 'Compare schedules, queues, limits, working days and notifications with those in the cluster',
        bodyRequired: true,
        problems: [409],
        example: { definitions: [EXAMPLE], pruneSet: 'production' },
      },
      handler: unary(async (request, call) => {
        const query = planDefinitionsFromWire(request);
        await reads.pass(leaderWaitMs(call.remainingMs));
        return { changes: await planDefinitions(modules, query, call) };
      }),
    },

    applyDefinition: {
      permission: SUBMIT,
      http: {
        method: 'POST',
        path: '/v1/definitions:apply',
        tag: 'schedules',
        summary: 'Create or replace one definition, unless that overwrites a change by somebody else',
        bodyRequired: true,
        problems: [404, 409],
        example: { definition: EXAMPLE },
      },
      handler: unary(async (request, call) => {
        const { definition, terms } = applyDefinitionFromWire(request);
        const readPoint = () => reads.pass(leaderWaitMs(call.remainingMs));
        await readPoint();
        const prepared = await prepareDefinition(view, definition, request.submitter, call);
        const { command } = prepared;
        noteGeneratedKey(call, offeredKeyOf(prepared));
        const apply = (checked: DefinitionCommand) => change({ ...checked, apply: terms }, call);
        const changed = await (command.type === 'setSchedule'
          ? proposeUnlessWaitsBreak({ view, readPoint }, command, call, apply)
          : apply(command));
        return {
          change: changed,
          generatedKey: generatedKeyOf(view, prepared, call),
          nextTimes: command.type === 'setSchedule' ? await nextTimesOf(command.scheduleId) : undefined,
        };
      }),
    },

    pruneDefinition: {
      permission: SUBMIT,
      http: {
        method: 'POST',
        path: '/v1/definitions:prune',
        tag: 'schedules',
        summary: 'Delete one definition, if it belongs to the given set',
        bodyRequired: true,
        problems: [409],
        example: { kind: 'workdays', name: 'holidays', set: 'production' },
      },
      handler: unary(async (request, call) => ({ change: await change(pruneDefinitionFromWire(request), call) })),
    },
  });
}
