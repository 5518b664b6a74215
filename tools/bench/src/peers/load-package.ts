import { createRequire } from 'node:module';
import { join } from 'node:path';

/**
 * Loads an npm package from the folder `packages`. Such packages are installed only for the comparison, so their types
 * are missing at compile time, and `T` declares the part that we use.
 */
export function loadPackage<T>(name: string, packages: string): T {
  return createRequire(join(packages, 'package.json'))(name) as T;
}
