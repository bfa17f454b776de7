/** The browser of tests, benches and the docs' pictures. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { chromium } from 'playwright-core';

const modules = join(import.meta.dirname, '../../../node_modules');
const UNPACK = "await (await import('@sparticuz/chromium')).default.executablePath()";
/** The package's own arguments would turn web security off. */
const args = ['--disable-gpu', '--disable-software-rasterizer', '--font-render-hinting=none'];

/** The package's Open Sans is the text's font everywhere, so layouts do not depend on the machine. */
const fontSettings = (folder) => `<fontconfig>
  <dir>${folder}/fonts</dir>
  <dir>/usr/share/fonts/truetype/dejavu</dir>
  <cachedir>${folder}/font-cache</cachedir>
  <match><edit name="family" mode="append_last"><string>Open Sans</string></edit></match>
</fontconfig>`;

/** Unpacks Chromium once, and returns its folder. The rename lets several processes do so at once. */
async function unpacked() {
  const { version } = JSON.parse(await readFile(join(modules, '@sparticuz/chromium/package.json')));
  const folder = join(modules, `.cache/chromium-${version}`);
  if (existsSync(folder)) return folder;
  await mkdir(join(modules, '.cache'), { recursive: true });
  const staging = await mkdtemp(`${folder}-`);
  try {
    // The package adds the libraries that a bare Linux lacks only if it believes to run on Lambda.
    const env = { ...process.env, TMPDIR: staging, AWS_EXECUTION_ENV: 'AWS_Lambda_nodejs22.x' };
    const script = ['--input-type=module', '--eval', UNPACK];
    await promisify(execFile)(process.execPath, script, { cwd: import.meta.dirname, env });
    await writeFile(join(staging, 'fonts.conf'), fontSettings(folder));
    await rename(staging, folder);
  } catch (error) {
    await rm(staging, { recursive: true, force: true });
    if (!existsSync(folder)) throw error;
  }
  return folder;
}

const inPath = () =>
  (process.env.PATH ?? '')
    .split(delimiter)
    .flatMap((folder) => ['chromium', 'chromium-browser'].map((name) => join(folder, name)))
    .find((file) => existsSync(file));

/** Starts MILLRACE_TEST_CHROMIUM, or npm's Chromium on Linux x64, or the system's Chromium or Chrome. */
export async function launchChromium() {
  const chosen = process.env.MILLRACE_TEST_CHROMIUM;
  if (chosen || process.platform !== 'linux' || process.arch !== 'x64') {
    const executablePath = chosen || inPath();
    return chromium.launch(executablePath ? { executablePath, args } : { channel: 'chrome', args });
  }
  const folder = await unpacked();
  const env = {
    ...process.env,
    LD_LIBRARY_PATH: join(folder, 'al2023/lib'),
    FONTCONFIG_FILE: join(folder, 'fonts.conf'),
  };
  return chromium.launch({ executablePath: join(folder, 'chromium'), args, env });
}
