import { runDocker, inspectImage } from './docker.js';

/** Pushes a local image under a registry prefix: `infra:v1` becomes `ghcr.io/acme/infra:v1`. */
export async function pushImage(
  tag: string,
  prefix: string,
): Promise<{ readonly name: string; readonly digest: string }> {
  // Registries accept only lower case, but a repository owner's name may have capitals.
  const there = `${prefix.toLowerCase()}${tag}`;
  await runDocker(['tag', tag, there]);
  await runDocker(['push', there]);
  const pushed = await inspectImage(there, '{{range .RepoDigests}}{{println .}}{{end}}');
  const name = there.slice(0, there.lastIndexOf(':'));
  const digest = pushed?.split('\n').find((one) => one.startsWith(`${name}@`));
  if (digest === undefined) throw new Error(`${there} was pushed, and the registry gave it no digest.`);
  return { name, digest: digest.slice(name.length + 1) };
}
