import { hostname } from 'node:os';
import { expect, test } from 'vitest';
import { processHost, ownerState, thisProcess } from './owner.js';

test('a process in another container is not assumed dead, although the host name is the same', () => {
  const here = { ...thisProcess(), host: processHost('4026532201') };
  // This pid does not exist here, but may in the other container.
  const there = { ...here, host: processHost('4026532202'), pid: 2 ** 30 };
  expect(ownerState(there, here)).toBe('unknown');
  expect(ownerState({ ...there, host: here.host }, here)).toBe('dead');
});

test('outside of containers a host is known by its name', () => {
  expect(processHost('4026531836')).toBe(hostname());
  expect(processHost('')).toBe(hostname());
});
