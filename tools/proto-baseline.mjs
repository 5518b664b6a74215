// node tools/proto-baseline.mjs: a release step that writes the release's schema to proto/baseline.binpb. `npm test`
// then has buf reject any change that would break a client built for that schema.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from './lib/workspace.mjs';

execFileSync(
  join(ROOT, 'node_modules/.bin/buf'),
  ['build', 'proto', '--exclude-source-info', '-o', 'proto/baseline.binpb'],
  { cwd: ROOT, stdio: 'inherit' },
);
