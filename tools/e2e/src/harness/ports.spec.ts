import { freeBasePort, freePorts } from './ports.js';

it('no port is handed out twice, although nothing listens on it yet', async () => {
  const base = await freeBasePort();
  const others = await Promise.all(Array.from({ length: 200 }, () => freePorts(2)));
  const ports = [base, base + 1, base + 101, ...others.flat()];
  expect(new Set(ports).size).toBe(ports.length);
});
