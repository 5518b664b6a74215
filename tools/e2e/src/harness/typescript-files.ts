import { join } from 'node:path';
import { ROOT } from './processes.js';

const ESBUILD = JSON.stringify(join(ROOT, 'node_modules/.bin/esbuild'));
const NODE_RUNS_TYPESCRIPT = 'typescript' in process.features && Boolean(process.features.typescript);

/** Shell code that lets `node FILE.mts` work on a Node that can't run TypeScript itself, such as Node 20. */
export const RUN_TYPESCRIPT_FILES = NODE_RUNS_TYPESCRIPT
  ? ''
  : `node() {
      case "$1" in
        *.mts) ${ESBUILD} "$1" --bundle --packages=external --format=esm | command node --input-type=module ;;
        *) command node "$@" ;;
      esac
    }`;
