import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const DEPLOY = join(import.meta.dirname, '../../deploy');
const unit = readFileSync(join(DEPLOY, 'millrace.service'), 'utf8');
const { stdout: version } = spawnSync('systemd-analyze', ['--version'], { encoding: 'utf8' });
/** The first version that has `security --offline`. */
const hasSystemd = Number(/\d+/.exec(version ?? '')?.[0]) >= 250;
/** In tenths, on a scale from 0 to 10. A unit without any protection has 9.6. */
const MAX_EXPOSURE = 20;

function analyze(text: string, ...args: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'millrace-unit-'));
  try {
    const file = join(folder, 'millrace.service');
    writeFileSync(file, text);
    const { status, stderr } = spawnSync('systemd-analyze', [...args, file], { encoding: 'utf8' });
    // It also complains about the machine's own units, and exits with 0 after an unknown setting.
    return { status, faults: stderr.split('\n').filter((line) => line.includes('millrace')) };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

(hasSystemd ? describe : describe.skip)('the unit file, with systemd-analyze 250 or newer', () => {
  it('is valid', () => {
    expect(analyze(unit, 'verify')).toEqual({ status: 0, faults: [] });
    expect(analyze(unit.replace('KillMode=', 'KilMode='), 'verify').faults).toHaveLength(1);
  });

  it('has a valid timer for backups beside it', () => {
    const files = ['service', 'timer'].map((kind) => join(DEPLOY, `millrace-backup.${kind}`));
    const { status, stderr } = spawnSync('systemd-analyze', ['verify', ...files]);
    expect([status, String(stderr).includes('millrace')]).toEqual([0, false]);
  });

  it('exposes little of the machine', () => {
    const security = ['security', '--offline=true', `--threshold=${MAX_EXPOSURE}`];
    expect(analyze(unit, ...security).status).toBe(0);
    expect(analyze(unit.replace('CapabilityBoundingSet=\n', ''), ...security).status).toBe(1);
  });
});

describe('the nightly backup', () => {
  it('deletes old archives, but enters no folder: lost+found would make it fail', () => {
    const service = readFileSync(join(DEPLOY, 'millrace-backup.service'), 'utf8');
    const [, args] = /^ExecStart=.* find \/var\/backups\/millrace\/? (.*)$/m.exec(service)!;
    const folder = mkdtempSync(join(tmpdir(), 'millrace-unit-'));
    try {
      mkdirSync(join(folder, 'yearly'));
      writeFileSync(join(folder, 'millrace-new.tar.gz'), '');
      for (const old of ['millrace-old.tar.gz', 'yearly/millrace-old.tar.gz']) {
        writeFileSync(join(folder, old), '');
        utimesSync(join(folder, old), 1, 1);
      }
      expect(spawnSync('find', [folder, ...args!.split(' ')]).status).toBe(0);
      expect(readdirSync(folder, { recursive: true }).toSorted()).toEqual([
        'millrace-new.tar.gz',
        'yearly',
        'yearly/millrace-old.tar.gz',
      ]);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
