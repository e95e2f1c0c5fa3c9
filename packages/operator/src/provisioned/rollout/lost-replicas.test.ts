import type { BackupSupport } from '@moult/service';
import { expect, test } from 'vitest';
import { classifyLoss } from './lost-replicas.js';

test('the service decides which nodes of a grown ring are neighbours', () => {
  const nodes = ['a', 'b', 'c', 'd'].map((name) => ({ name, zone: '', serviceAddress: '' }));
  const backup: Partial<BackupSupport> = {
    listReplicaSets: () => [['d']],
    listNeighbours: (_, initialSize) => (initialSize === 3 ? [['a', 'c']] : []),
  };
  const classify = (...lost: string[]) =>
    classifyLoss({ backup: backup as BackupSupport }, { nodes, initialSize: 3 }, lost);
  expect(classify('a', 'c')).toBe('majority');
  expect(classify('a', 'b')).toBe('minority');
});
