// Usage: node provider.mjs PORT CLIENTS ACCOUNTS
// Runs oidc-provider on loopback, with its own pages for development, which accept any password. CLIENTS is a JSON list,
// and ACCOUNTS is a JSON object with the claims of each login. Prints each code and token that it issues.
import { Provider } from 'oidc-provider';

const [port, clients, accounts] = process.argv.slice(2).map((argument) => JSON.parse(argument));

const provider = new Provider(`http://127.0.0.1:${port}`, {
  clients,
  claims: { email: ['email', 'email_verified'], profile: ['preferred_username'], groups: ['groups'] },
  features: { deviceFlow: { enabled: true } },
  findAccount: (_context, sub) => ({ accountId: sub, claims: () => ({ sub, ...accounts[sub] }) }),
});

const print = (secret) => process.stdout.write(`issued ${secret}\n`);
for (const kind of ['authorization_code', 'device_code', 'access_token']) {
  provider.on(`${kind}.saved`, ({ jti }) => print(jti));
}
provider.on('grant.success', ({ body }) => print(body.id_token));
provider.listen(port, '127.0.0.1', () => process.stdout.write('ready\n'));
