import { hostProcess } from '../runtime.js';

/** A running `millrace dev`, as its file `.millrace/dev.json` describes it. */
export interface DevServer {
  readonly url: string;
  /** The admin key, for `url` only. It is missing while the server starts. */
  readonly apiKey?: string;
  /** Where the command runs. */
  readonly folder: string;
}

const LOOPBACK = /^http:\/\/(127(\.\d+){3}|\[::1\]):\d+$/;

function devServerIn(host: NodeJS.Process, folder: string): DevServer | undefined {
  const fs = host.getBuiltinModule('fs');
  const file = `${folder}/.millrace/dev.json`;
  try {
    const stats = fs.lstatSync(file, { throwIfNoEntry: false });
    // A file from another user, or from Git, could send our events to a stranger's server.
    if (!stats || stats.mode & 0o077 || stats.uid !== host.getuid?.()) return undefined;
    if (fs.lstatSync(`${folder}/.millrace`).uid !== stats.uid) return undefined;
    const { url, apiKey, pid } = JSON.parse(fs.readFileSync(file, 'utf8'));
    // This throws if the command was killed. Another program may have its port by now.
    host.kill(pid, 0);
    return LOOPBACK.test(url) ? { url, apiKey, folder } : undefined;
  } catch {
    return undefined;
  }
}

/** The working directory and those above it. */
export function foldersUpwards(host: NodeJS.Process): string[] {
  try {
    // Bundlers for browsers would fail on an import.
    const { dirname } = host.getBuiltinModule('path');
    const from = (folder: string): string[] =>
      dirname(folder) === folder ? [folder] : [folder, ...from(dirname(folder))];
    return from(host.cwd());
  } catch {
    // A bundler's `process` has no files, and a deployment may delete the working directory.
    return [];
  }
}

/**
 * Finds the `millrace dev` that this user runs in the working directory or above it.
 * @param url if given, only a server at this address counts
 * @returns undefined if there is none, and in a browser
 */
export function findDevServer(url?: string): DevServer | undefined {
  const host = hostProcess();
  if (!host) return undefined;
  const wanted = url?.replace('//localhost:', '//127.0.0.1:').replace(/\/$/, '');
  for (const folder of foldersUpwards(host)) {
    const found = devServerIn(host, folder);
    if (found && (wanted ?? found.url) === found.url) return found;
  }
  return undefined;
}
