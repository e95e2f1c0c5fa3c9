import { expect, test } from 'vitest';
import { shippedDescriptions } from './files.js';
import { valuesAt } from './format/expression.js';
import { loadDescription } from './format/load.js';

const file = shippedDescriptions().find(({ name }) => name === 'vault') ?? { name: 'vault', path: '' };
const { needs = [] } = (await loadDescription(file)).description;

function listItems(name: string, answer: object): readonly string[] {
  const items = needs.find((need) => need.name === name)?.items ?? [];
  return items.flatMap((source) => valuesAt({ answer, list: answer }, source));
}

test('a new image needs the sockets of the audit devices, except those of UDP', () => {
  const data = {
    'file/': { type: 'file', options: { file_path: '/var/log/audit.log' } },
    'syslog/': { type: 'syslog', options: null },
    'tcp/': { type: 'socket', options: { address: '127.0.0.1:9090' } },
    'udp/': { type: 'socket', options: { address: '127.0.0.1:514', socket_type: 'udp' } },
    'unix/': { type: 'socket', options: { address: '/run/audit.sock', socket_type: 'unix' } },
  };
  expect(listItems('audit socket', { data })).toEqual(['/dev/log', '127.0.0.1:9090', '/run/audit.sock']);
  expect(listItems('audit socket', { data: {} })).toEqual([]);
});

test('a new image needs the Enterprise edition if the active member runs it', () => {
  expect(listItems('edition', { version: '1.19.5+ent.hsm' })).toEqual(['Enterprise']);
  expect(listItems('edition', { version: '1.19.5' })).toEqual([]);
});
