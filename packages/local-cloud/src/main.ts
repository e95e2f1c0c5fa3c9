#!/usr/bin/env node
import { createProgram } from './cli/program.js';
import { spelledOut } from './cli/terminal-line.js';

// Ignore write errors from a closed terminal, so that the cloud is still cleaned up.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);

const program = createProgram({
  stdout: (text) => void process.stdout.write(spelledOut(text)),
  stderr: (text) => void process.stderr.write(spelledOut(text)),
  exit: (code) => (process.exitCode = code),
});

await program.parseAsync();
