// Forwards connections from the test process's network into a network namespace, in which this process runs.
// The parent sends it listening sockets, each with the address to forward to. The relay exits with its parent.
const { connect } = require('node:net');

process.on('message', ({ host, port }, server) => {
  server.on('connection', (client) => {
    const target = connect(port, host);
    for (const [from, to] of [
      [client, target],
      [target, client],
    ]) {
      from.setNoDelay(true);
      from.on('error', () => to.destroy());
      from.on('close', () => to.destroy());
      from.pipe(to);
    }
  });
  process.send({ serving: port });
});
process.on('disconnect', () => process.exit(0));
