// write.mjs CLIENT FILE: inserts numbered rows with a pool and the connection string in FILE, and prints the number of each acknowledged one.
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const [client, file] = process.argv.slice(2);
const pool = new pg.Pool({ connectionString: readFileSync(file, 'utf8') });
pool.on('error', ({ message }) => process.stderr.write(`${message}\n`));

for (let number = 1; ; number += 1) {
  await pool.query('insert into writes values ($1, $2)', [client, number]).then(
    () => process.stdout.write(`${number}\n`),
    ({ message }) => process.stderr.write(`${message}\n`),
  );
  await sleep(200);
}
