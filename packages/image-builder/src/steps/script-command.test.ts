// @module-tag programs
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { scriptCommand } from './script-command.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'script-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Runs a script that is not executable, as in Debian's noexec /run, and returns its status and output. */
const run = (text: string): { readonly status: number | null; readonly said: string } => {
  const path = join(folder, "a script's.sh");
  writeFileSync(path, text, { mode: 0o600 });
  const { status, stdout, stderr } = spawnSync('sh', ['-s'], {
    input: scriptCommand(Buffer.from(text), path),
    encoding: 'utf8',
  });
  return { status, said: (stdout + stderr).trim() };
};

test.each([
  ['#!/bin/bash\nset -e\nif [[ server == s* ]]; then echo yes; fi', 'yes'],
  ['#! /usr/bin/env bash\n[[ a == a ]] && echo yes', 'yes'],
  ['#!/usr/bin/env -S bash -e\nfalse\necho no', ''],
  ['echo "$0" | grep -c script', '1'],
  ['#!\necho yes', 'yes'],
])('a script is run by the interpreter that it names: %j', (text, said) => {
  expect(run(text).said).toBe(said);
});

test('with the argument that it names', () => {
  expect(run('#!/bin/sh -e\nfalse\necho no')).toEqual({ status: 1, said: '' });
  const arguments_ = join(folder, 'arguments');
  writeFileSync(arguments_, '#!/bin/sh\nprintf "%s|" "$1" "$#"\n');
  chmodSync(arguments_, 0o755);
  // The kernel passes the rest of the shebang line as a single argument.
  expect(run(`#!${arguments_} -a  b \n`).said).toBe('-a  b|2|');
});

test('an interpreter that the machine does not have is named', () => {
  expect(run('#!/opt/none/ruby\nputs 1')).toEqual({
    status: 127,
    said: 'its first line names /opt/none/ruby, which this machine does not have',
  });
});
