import type { JobsView } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { WireCheckJobFileResponseInput } from '@synod/wire';
import { queuesOf } from '../../api/access/caller.js';
import { SUBMIT_MANY } from '../../api/access/permissions.js';
import { defineRpcs } from '../../api/rpc.js';
import { FutureTargets } from '../definitions/index.js';
import type { JobFileChecker } from './job-file-checker.js';

export function jobFileRpcs(checker: JobFileChecker, view: JobsView) {
  return defineRpcs({
    checkJobFile: {
      // The call changes nothing, but it starts a process, so it is only for callers who could submit the file.
      permission: SUBMIT_MANY,
      http: {
        method: 'POST',
        path: '/v1/jobs:checkFile',
        tag: 'jobs',
        summary: 'Check a job file, and convert it to jobs and definitions',
        bodyRequired: true,
        problems: [429],
        example: { text: 'jobs:\n  - exec: echo hello\n' },
      },
      handler: unary(async ({ text }, call) => {
        const checked = await checker.check(text);
        // A token that is limited to some queues can't set notifications, and must not learn the names of others.
        const unknown = queuesOf(call).length > 0 ? [] : unknownTargets(view, checked);
        // Only the checker knows the lines of the file, so it words the notices.
        return unknown.length === 0 ? checked : checker.check(text, unknown);
      }),
    },
  });
}

/** Lists what the file's notifications watch, but neither the file nor the cluster defines, as in `schedule nightly`. */
function unknownTargets(view: JobsView, { definitions = [] }: WireCheckJobFileResponseInput): string[] {
  const targets = new FutureTargets(view, []);
  const inFile = definitions.flatMap(({ definition }) => definition ?? []);
  return inFile.flatMap(({ notification }) =>
    (['schedule', 'queue'] as const).flatMap((kind) => {
      const name = notification?.[kind];
      if (!name || inFile.some((other) => other.name === name && other[kind])) return [];
      return targets.willExist({ kind, name }) ? [] : [`${kind} ${name}`];
    }),
  );
}
