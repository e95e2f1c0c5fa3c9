import { expect, test } from 'vitest';
import { SimulatedOperator } from '../testing/simulated-operator.js';

test.each([
  ['replace kv-2 --rebuild', 3, ['lost in a rebuild']],
  ['replace kv-2', 3, null],
  ['restore', 3, ['lost in a restore']],
  ['plan', 5, ['lost in a resize']],
])("%s with %i nodes names the members' settings that it does not keep", async (command, nodes, warnings) => {
  const operator = new SimulatedOperator(3, nodes);
  const lostSettings = {
    rebuild: 'lost in a rebuild',
    resize: 'lost in a resize',
    restore: 'lost in a restore',
  };
  Object.assign(operator.service.definition, { lostSettings });
  await operator.run('backup');
  operator.edit({ nodes });
  const { exitCode, said } = await operator.run(command);
  expect(exitCode).toBe(0);
  expect(said.match(/lost in a \w+/g)).toEqual(warnings);
});
