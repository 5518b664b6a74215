import { runApp } from '@synod/observability';
import { bootstrap } from './bootstrap.js';

void runApp({
  name: 'launcher',
  start: (context) => bootstrap(process.argv.slice(2), process.env, (error) => context.fail(error)),
});
