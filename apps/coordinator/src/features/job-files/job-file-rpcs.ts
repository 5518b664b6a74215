import { unary } from '@synod/rpc';
import { SUBMIT_MANY } from '../../api/access/permissions.js';
import { defineRpcs } from '../../api/rpc.js';
import type { JobFileChecker } from './job-file-checker.js';

export function jobFileRpcs(checker: JobFileChecker) {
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
      handler: unary(({ text }) => checker.check(text)),
    },
  });
}
