import { invalidArgument, unary } from '@synod/rpc';
import { BACKLOG_BUDGET_MAX_BYTES, BACKLOG_BUDGET_MIN_BYTES } from '@synod/wire';
import { ADMIN } from '../../api/access/permissions.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';

export function backlogRpcs(propose: ProposeFor) {
  return defineRpcs({
    setBacklogBudget: {
      permission: ADMIN,
      http: {
        method: 'POST',
        path: '/v1/cluster:setBacklogBudget',
        tag: 'cluster',
        summary: 'Set how many bytes the unfinished jobs may take',
        bodyRequired: true,
        problems: [409],
        example: { budgetBytes: '8589934592' },
      },
      handler: unary(async (request, call) => {
        const budgetBytes = Number(request.budgetBytes);
        if (budgetBytes < BACKLOG_BUDGET_MIN_BYTES || budgetBytes > BACKLOG_BUDGET_MAX_BYTES) {
          throw invalidArgument([{ field: 'budgetBytes', description: 'must be from 1 MiB to 1 TiB, in bytes' }]);
        }
        const options = { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) };
        expectReply(await propose({ type: 'setBacklogBudget', budgetBytes }, options, call), 'backlogBudgetSet');
        return {};
      }),
    },
  });
}
