import { agentOptions } from './options.js';

it('--help lists at most a dozen flags, and counts the rest', () => {
  const help = agentOptions.help();
  const listed = help.match(/^ {2}--(?!help)/gm) ?? [];
  expect(listed.length).toBeLessThanOrEqual(12);
  expect(help).toContain(`with ${agentOptions.list().length - listed.length} more flags`);
});
