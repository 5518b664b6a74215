// Run `node tools/proto-baseline.mjs` for each release. It saves the current protobuf schema as proto/baseline.binpb.
// `npm test` compares against that file with buf, and rejects any change that would break a client of that release.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from './lib/workspace.mjs';

execFileSync(
  join(ROOT, 'node_modules/.bin/buf'),
  ['build', 'proto', '--exclude-source-info', '-o', 'proto/baseline.binpb'],
  { cwd: ROOT, stdio: 'inherit' },
);
