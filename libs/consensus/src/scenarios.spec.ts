import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { playScenarioFile } from '@synod/testkit';
import { ScenarioRunner } from './scenario.spec-support.js';

const folder = join(__dirname, '..', 'testdata');

describe('scenarios', () => {
  it.each(readdirSync(folder).sort())('%s happens as written', (file) => {
    const runner = new ScenarioRunner();
    const { actual, expected } = playScenarioFile(join(folder, file), (command) => runner.run(command));
    expect(actual).toEqual(expected);
  });
});
