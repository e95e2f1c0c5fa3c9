// Builds the local cloud's default base image unless this host has it. Otherwise each test that starts a cloud would build its own.
import { LocalCloud } from '@moult/local-cloud';

const cloud = await LocalCloud.start({ seed: 1, baseImage: true });
await cloud[Symbol.asyncDispose]();
