import { runCli } from './bootstrap.js';
import { processIo } from './io/process-io.js';

// grpc-js has Node warn, on stderr, whenever TLS goes to an address that is a number: that is not for the user.
Object.assign(process, { noDeprecation: true });

void runCli(process.argv.slice(2), processIo()).then((status) => {
  // What is still in a pipe goes out first; nothing else may keep the process.
  process.stdout.write('', () => process.stderr.write('', () => process.exit(status)));
});
