// Usage: node tools/e2e/serial-tunnel.mjs CHANNEL HOST PORT PEER_PORT
// Carries TCP connections between this machine and a guest that has no network card. One copy runs at each end of a
// serial channel, which is a device in the guest and qemu's socket outside. Each copy listens on HOST:PORT, and connects
// what the other copy has accepted to PEER_PORT on its own loopback interface.
import { createReadStream, createWriteStream, openSync, statSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';

const [channel, host, port, peerPort] = process.argv.slice(2);
const { input, output } = openChannel();
/** The open connections. An id starts with the port that has accepted it, so the ids of the two copies differ. */
const sockets = new Map();
let acceptedCount = 0;

createServer({ noDelay: true }, (socket) => {
  acceptedCount += 1;
  const id = `${port}-${acceptedCount}`;
  output.write(`open ${id}\n`);
  relay(id, socket);
}).listen(Number(port), host);

for await (const line of createInterface({ input })) {
  const [event, id, data] = line.split(' ');
  if (event === 'open') relay(id, connect({ host: '127.0.0.1', port: Number(peerPort), noDelay: true }));
  else if (event === 'data') sockets.get(id)?.write(data, 'base64');
  else sockets.get(id)?.end();
}
process.exit(0);

function openChannel() {
  if (statSync(channel).isSocket()) {
    const socket = connect(channel);
    return { input: socket, output: socket };
  }
  // A virtio port can be opened only once.
  const fd = openSync(channel, 'r+');
  return { input: createReadStream(channel, { fd }), output: createWriteStream(channel, { fd }) };
}

function relay(id, socket) {
  sockets.set(id, socket);
  socket.on('data', (data) => output.write(`data ${id} ${data.toString('base64')}\n`));
  // An error closes the socket, which the other copy then learns.
  socket.on('error', () => undefined);
  socket.on('close', () => {
    sockets.delete(id);
    output.write(`close ${id}\n`);
  });
}
