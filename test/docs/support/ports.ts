import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

const PORT = /(?<=localhost:|127\.0\.0\.1:|listen[( ]|port(?:[ =]|: | = | \?\? ))\d{4}\b/gi;

const isFree = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, () => server.close(() => resolve(true)));
  });

/** Replaces the ports of one page with free ones. */
export class Ports {
  constructor(private readonly replacements = new Map<string, number>()) {}

  /** The copy keeps the present replacements, and chooses further ones for itself. */
  copy(): Ports {
    return new Ports(new Map(this.replacements));
  }

  /** The replacement is below the range of port 0, so no other test takes it during a restart. */
  async of(written: string): Promise<string> {
    while (!this.replacements.has(written)) {
      const port = randomInt(20_000, 32_000);
      const isNew = ![...this.replacements.values()].includes(port);
      if (isNew && (await isFree(port))) this.replacements.set(written, port);
    }
    return String(this.replacements.get(written));
  }

  async replaceIn(text: string): Promise<string> {
    for (const [written] of text.matchAll(PORT)) await this.of(written);
    return text.replaceAll(PORT, (written) => String(this.replacements.get(written)));
  }
}
