import { expect, test } from 'vitest';
import { freeDeviceName } from './device-name.js';

test('the first free name is chosen, treating sd and xvd names as equal', () => {
  expect(freeDeviceName([])).toBe('/dev/sdf');
  expect(freeDeviceName(['/dev/xvda', '/dev/xvdf', '/dev/sdg'])).toBe('/dev/sdh');
});

test('the result is null when every name is taken', () => {
  expect(freeDeviceName(Array.from('fghijklmnop', (letter) => `/dev/sd${letter}`))).toBeNull();
});
