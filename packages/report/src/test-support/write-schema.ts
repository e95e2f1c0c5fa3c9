import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { reportJsonSchema } from '../model/parse.js';

/** Regenerates the published JSON Schema. After changing the model, run `npm run schema`, which also formats it. */
writeFileSync(
  join(import.meta.dirname, '../../schema/report-2.schema.json'),
  JSON.stringify(reportJsonSchema(), null, 2),
);
