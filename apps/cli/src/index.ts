export { runCli } from './bootstrap.js';
export type { CliIo, Sink } from './io/io.js';
