// Usage: cleanup-main.ts REGISTRY
// Removes all clouds of a test's own registry.
import { z } from 'zod';
import { cleanup } from '../cleanup.js';

await cleanup({ registryDir: z.string().parse(process.argv[2]), force: true });
