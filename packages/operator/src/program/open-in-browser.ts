import { childEnvironment } from './child-environment.js';

/** Opens a file or an address with whatever the desktop shows pages with. Without a desktop nothing happens. */
export async function openInBrowser(page: string): Promise<void> {
  const opener = process.platform === 'darwin' ? 'open' : 'xdg-open';
  const env = childEnvironment('desktop', process.env);
  // A process group of its own: Ctrl-C at the terminal is not for a browser that was started here.
  const apart = { detached: true, cleanup: false } as const;
  const { execa } = await import('execa');
  await execa(opener, [page], { reject: false, stdio: 'ignore', env, extendEnv: false, ...apart });
}
