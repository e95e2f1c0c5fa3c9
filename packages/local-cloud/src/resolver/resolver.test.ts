import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { describe, expect, test } from 'vitest';
import { forwardQuery, framed } from './forward.js';
import { answerTo, readQuestion, type Reply } from './message.js';
import { privateReply, type Zone } from './private-names.js';

/** A query as a resolver library writes it: id 0x1234, recursion desired. */
function query(name: string, type = 1): Buffer {
  const labels = name.split('.').flatMap((label) => [Buffer.from([label.length]), Buffer.from(label)]);
  const head = Buffer.from('123401000001000000000000', 'hex');
  return Buffer.concat([head, ...labels, Buffer.from([0, 0, type, 0, 1])]);
}

const zone: Zone = { region: 'us-east-1', has: (address) => address === '10.0.0.10' };
const asked = (name: string, type = 1, where = zone): Reply | undefined => {
  const question = readQuestion(query(name, type));
  if (question === undefined) throw new Error('no question');
  return privateReply(question, where);
};

describe('private names', () => {
  test('an address-based name resolves in any case, and in reverse', () => {
    expect(asked('ip-10-0-0-10.ec2.internal')).toEqual({ kind: 'address', address: '10.0.0.10' });
    expect(asked('IP-10-0-0-10.EC2.Internal')).toEqual({ kind: 'address', address: '10.0.0.10' });
    expect(
      asked('10.0.0.10.in-addr.arpa'.split('.').slice(0, 4).reverse().join('.') + '.in-addr.arpa', 12),
    ).toEqual({
      kind: 'name',
      name: 'ip-10-0-0-10.ec2.internal',
    });
  });

  test('other regions have their own domain', () => {
    const frankfurt = { ...zone, region: 'eu-central-1' };
    expect(asked('ip-10-0-0-10.eu-central-1.compute.internal', 1, frankfurt)).toMatchObject({
      kind: 'address',
    });
    expect(asked('ip-10-0-0-10.ec2.internal', 1, frankfurt)).toBeUndefined();
  });

  test('an unknown name does not exist, and a known one has no records of other types', () => {
    for (const name of [
      'ip-10-0-0-11.ec2.internal',
      'ip-10-0-0-010.ec2.internal',
      'x.ec2.internal',
      'ec2.internal',
    ]) {
      expect(asked(name)).toEqual({ kind: 'no-such-name' });
    }
    expect(asked('ip-10-0-0-10.ec2.internal', 28)).toEqual({ kind: 'nothing' });
  });

  test('other names are left to the upstream servers', () => {
    for (const name of ['example.org', 'notec2.internal', '11.0.0.10.in-addr.arpa']) {
      expect(asked(name)).toBeUndefined();
    }
  });
});

describe('messages', () => {
  test('an answer repeats the id and the question, with one record', () => {
    // Some resolvers randomize letter case, and treat a response with different case as forged.
    const message = query('Ip-10-0-0-10.eC2.internal');
    const question = readQuestion(message);
    if (question === undefined) throw new Error('no question');
    const answer = answerTo(question, { kind: 'address', address: '10.0.0.10' });
    expect(answer.subarray(0, 12).toString('hex')).toBe('123485800001000100000000');
    expect(answer.subarray(12, message.length)).toEqual(message.subarray(12));
    const name = message.subarray(12, -4).toString('hex');
    expect(answer.subarray(message.length).toString('hex')).toBe(`${name}000100010000000100040a00000a`);
    const missing = answerTo(question, { kind: 'no-such-name' });
    expect(missing.subarray(0, 12).toString('hex')).toBe('123485830001000000000000');
    expect(missing).toHaveLength(message.length);
  });

  test('anything but a query with one question is ignored, however malformed', () => {
    const good = query('a.b');
    for (let length = 0; length < good.length; length += 1) {
      expect(readQuestion(good.subarray(0, length))).toBeUndefined();
    }
    const changed = (at: number, byte: number) => {
      const message = Buffer.from(good);
      message[at] = byte;
      return message;
    };
    // Unsupported messages: a response, an inverse query, two questions, a compression pointer in place of a name, and class CHAOS.
    for (const message of [
      changed(2, 0x81),
      changed(2, 0x08),
      changed(5, 2),
      changed(12, 0xc0),
      changed(good.length - 1, 3),
    ]) {
      expect(readQuestion(message)).toBeUndefined();
    }
  });
});

describe('everything else', () => {
  test("is forwarded over UDP to the host's servers, and the first response is used", async () => {
    const server = createSocket('udp4');
    server.on('message', (message, { port, address }) => {
      server.send(Buffer.from('0000wrong'), port, address);
      server.send(Buffer.concat([message.subarray(0, 2), Buffer.from('answer')]), port, address);
    });
    server.bind(0, '127.0.0.1');
    await once(server, 'listening');
    const closed = createSocket('udp4').bind(0, '127.0.0.1');
    await once(closed, 'listening');
    const { port: nobody } = closed.address();
    closed.close();
    const upstreams = () => [`127.0.0.1:${nobody}`, `127.0.0.1:${server.address().port}`];
    const answer = await forwardQuery(query('example.org'), 'udp', upstreams);
    expect(answer?.subarray(2).toString()).toBe('answer');
    server.close();
  });

  test('is forwarded over TCP, where responses arrive in pieces', async () => {
    const server = createServer((socket) => {
      socket.on('data', () => {
        const answer = framed(Buffer.from('12345'));
        socket.write(answer.subarray(0, 1));
        setTimeout(() => socket.end(answer.subarray(1)), 20);
      });
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = server.address();
    const port = typeof address === 'object' ? address?.port : 0;
    const answer = await forwardQuery(query('example.org'), 'tcp', () => [`127.0.0.1:${port}`]);
    expect(answer?.toString()).toBe('12345');
    server.close();
  });

  test('gets no answer if the socket cannot connect, as on a host without a network', async () => {
    // Linux refuses to connect an ordinary socket to the loopback network's broadcast address.
    expect(await forwardQuery(query('example.org'), 'udp', () => ['127.255.255.255'])).toBeUndefined();
  });

  test('without servers there is no answer', async () => {
    expect(await forwardQuery(query('example.org'), 'udp', () => [])).toBeUndefined();
  });
});
