import { join } from 'node:path';
import { PassThrough, Writable } from 'node:stream';
import { EC2Client } from '@aws-sdk/client-ec2';
import { Command } from 'commander';
import { expect, test } from 'vitest';
import { imageCommands } from './image-commands.js';

/** A fake EC2 client that returns these images for every DescribeImages call. */
function ec2With(images: string): () => EC2Client {
  const body = `<DescribeImagesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/"><imagesSet>${images}</imagesSet></DescribeImagesResponse>`;
  const headers = { 'content-type': 'text/xml' };
  const requestHandler = { handle: () => Promise.resolve({ response: { statusCode: 200, headers, body } }) };
  const credentials = { accessKeyId: 'nobody', secretAccessKey: 'nothing' };
  const streamCollector = (text: string) => Promise.resolve(new TextEncoder().encode(text));
  return () => new EC2Client({ region: 'us-east-1', credentials, requestHandler, streamCollector });
}

const image = (id: string, status: string): string => {
  const tags = { 'moult:image': 'consul', 'moult:version': 'v1', 'moult:status': status };
  const items = Object.entries(tags).map(
    ([key, value]) => `<item><key>${key}</key><value>${value}</value></item>`,
  );
  return `<item><imageId>${id}</imageId><creationDate>2030-01-01T00:00:00.000Z</creationDate><tagSet>${items.join('')}</tagSet></item>`;
};

/** Runs the commands as subcommands of another program, like `moult image …`. */
async function moult(images: string, ...args: string[]): Promise<{ answers: unknown[]; screen: string }> {
  const answers: unknown[] = [];
  let screen = '';
  const stream = new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      screen += chunk.toString();
      done();
    },
  });
  const top = new Command('moult').exitOverride();
  imageCommands(top.command('image'), {
    answer: (value) => answers.push(value),
    screen: stream,
    environment: {},
    signal: new AbortController().signal,
    ec2: ec2With(images),
  });
  await top.parseAsync(['image', ...args], { from: 'user' });
  return { answers, screen };
}

test('another program can mount the commands under its own name and gets data and text separately', async () => {
  const { answers, screen } = await moult(image('ami-1', 'tested'), 'list', 'consul');
  expect(answers).toMatchObject([[{ imageId: 'ami-1', name: 'consul', version: 'v1', status: 'tested' }]]);
  expect(screen).toBe('');
});

test('an image not built by Moult and an invalid status change are refused in one sentence', async () => {
  await expect(moult('', 'promote', 'ami-9')).rejects.toThrow(
    'Image ami-9 does not exist or was not built by Moult.',
  );
  await expect(moult(image('ami-1', 'candidate'), 'promote', 'ami-1')).rejects.toThrow(
    /ami-1 .*candidate.*released/,
  );
  await expect(moult(image('ami-1', 'revoked'), 'revoke', 'ami-1')).rejects.toThrow(
    /ami-1 .*revoked.*revoked/,
  );
});

test('an invalid number is reported with its option', async () => {
  await expect(moult('', 'prune', '--keep', '0')).rejects.toThrow(
    '--keep 0: it must be a whole number of at least 1.',
  );
});

test('a folder without a definition is refused before any EC2 call', async () => {
  await expect(moult('', 'build', '/nowhere')).rejects.toMatchObject({
    kind: 'definition',
    message: expect.stringMatching(/^\/nowhere: .*image\.ts/) as string,
  });
  await expect(moult('', 'build', '/nowhere', '--set', 'SIZE')).rejects.toThrow(
    '--set SIZE: it must be NAME=value.',
  );
});

test('a malformed service version is refused before any EC2 call', async () => {
  const folder = join(import.meta.dirname, '../../../../images/consul/v3');
  await expect(moult('', 'build', folder, '--service-version', '1.12')).rejects.toThrow(
    '--service-version 1.12: ',
  );
});

test('a build that fails after an interrupt reports the interrupt, and keeps the failure as its cause', async () => {
  const program = imageCommands(new Command('image').exitOverride(), {
    answer: () => undefined,
    screen: new PassThrough(),
    environment: {},
    signal: AbortSignal.abort(),
    ec2: ec2With(''),
  });
  await expect(program.parseAsync(['build', '/nowhere'], { from: 'user' })).rejects.toMatchObject({
    kind: 'interrupted',
    message: 'The build was interrupted, and its resources were removed where possible.',
    cause: { kind: 'definition' },
  });
});
