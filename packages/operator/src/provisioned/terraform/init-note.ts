import { createHash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buildEnvironment } from './environment.js';
import type { TerraformSettings } from './settings.js';
import { describeProviders } from './verified-providers.js';

/** The file with the digest of the last `terraform init`'s inputs. It is inside `.terraform`, so that it is removed with that folder. */
const noteFile = '.terraform/moult-init';

/** The files of `terraform init`: the selected providers and the backend settings. */
const made = ['.terraform.lock.hcl', '.terraform/terraform.tfstate'];

/** Records the inputs and results of `terraform init` in order to skip a repeat, which takes seconds to verify the provider. */
export class InitNote {
  readonly #settings: TerraformSettings;

  constructor(settings: TerraformSettings) {
    this.#settings = settings;
  }

  /** Whether the folder is initialised with the current inputs. */
  async isCurrent(): Promise<boolean> {
    const noted = await this.#read(noteFile);
    return noted !== null && noted === (await this.#digest());
  }

  /** Records that the folder was just initialised. */
  async write(): Promise<void> {
    const digest = await this.#digest();
    if (digest !== null) await writeFile(join(this.#settings.folder, noteFile), digest);
  }

  /** A digest of the inputs and results of `terraform init`. Null if a file is missing, in which case `init` must run. */
  async #digest(): Promise<string | null> {
    const [configuration, ...files] = await Promise.all(
      ['cdk.tf.json', ...made].map(async (name) => this.#read(name)),
    );
    if (configuration == null || files.includes(null)) return null;
    // Only the `terraform` block (backend and providers) affects `init`; the rest of the configuration changes from plan to plan.
    const { terraform } = JSON.parse(configuration) as { readonly terraform?: unknown };
    const { binary, folder, backend, env } = this.#settings;
    const providers = await describeProviders(folder, buildEnvironment(this.#settings));
    const parts = JSON.stringify([terraform, binary, env['TF_CLI_CONFIG_FILE'], backend, files, providers]);
    return createHash('sha256').update(parts).digest('hex');
  }

  #read(name: string): Promise<string | null> {
    return readFile(join(this.#settings.folder, name), 'utf8').catch(() => null);
  }
}
