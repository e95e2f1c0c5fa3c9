import { expect, test } from 'vitest';
import { builtInServices } from './built-in.js';

const recipes = await Promise.all(
  builtInServices.map(async ({ name, images }) => {
    const found = await images?.();
    const image = found?.image({ version: found.defaultVersion, architecture: 'x86_64', settings: {} });
    return image === undefined ? [] : [[name, image] as const];
  }),
);

test.each(recipes.flat())(
  "the recipe of %s installs updates, and denies a user the node's role",
  (_, image) => {
    expect(image.installsUpdates).toBe(true);
    expect(image.files?.filter(({ to }) => to.endsWith('.service.d/deny-role.conf'))).toHaveLength(1);
    expect(image.parameters?.['PACKAGES']).toContain('nftables');
  },
);
